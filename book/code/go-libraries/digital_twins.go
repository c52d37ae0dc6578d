package libraries

import (
	"log/slog"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

// FollowShadow makes a client fetch the shadow after every connection.
// apply must not wait for a Publish: further deltas would block its acknowledgement.
//
// Paho reconnects by itself, but by default with a clean session, which has no
// subscriptions. A device that subscribes only in main then hears nothing more.
func FollowShadow(options *mqtt.ClientOptions, shadow string, apply mqtt.MessageHandler) {
	options.SetOnConnectHandler(func(client mqtt.Client) {
		// Subscribe first, so that no change falls between the fetch and the deltas.
		token := client.SubscribeMultiple(map[string]byte{
			shadow + "/update/delta": 1,
			shadow + "/get/accepted": 1,
		}, apply)
		if token.Wait() && token.Error() == nil {
			// Paho returns no error for a subscription that the broker has refused.
			for topic, code := range token.(*mqtt.SubscribeToken).Result() {
				if code == 0x80 {
					slog.Error("the subscription is refused", "topic", topic)
				}
			}
			token = client.Publish(shadow+"/get", 1, false, "{}")
		}
		if token.Wait() && token.Error() != nil {
			slog.Error("cannot follow the shadow", "error", token.Error())
		}
	})
}
