package libraries

import (
	"net"
	"net/url"
	"testing"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
	"github.com/eclipse/paho.mqtt.golang/packets"
)

// acceptDevice plays the broker's part in a connection, which must ask for a clean session.
func acceptDevice(t *testing.T, broker *net.TCPListener) net.Conn {
	check(t, broker.SetDeadline(time.Now().Add(patience)))
	conn := must(broker.Accept())
	t.Cleanup(func() { conn.Close() })
	check(t, conn.SetDeadline(time.Now().Add(patience)))
	hello := must(packets.ReadPacket(conn)).(*packets.ConnectPacket)
	equal(t, "a clean session", hello.CleanSession, true)
	check(t, packets.NewControlPacket(packets.Connack).Write(conn))
	return conn
}

// acknowledgeNext answers the device's next packet, and describes it.
func acknowledgeNext(t *testing.T, conn net.Conn) string {
	switch packet := must(packets.ReadPacket(conn)).(type) {
	case *packets.SubscribePacket:
		ack := packets.NewControlPacket(packets.Suback).(*packets.SubackPacket)
		ack.MessageID = packet.MessageID
		ack.ReturnCodes = packet.Qoss
		check(t, ack.Write(conn))
		return "subscribe"
	case *packets.PublishPacket:
		ack := packets.NewControlPacket(packets.Puback).(*packets.PubackPacket)
		ack.MessageID = packet.MessageID
		check(t, ack.Write(conn))
		return "publish " + packet.TopicName
	default:
		return packet.String()
	}
}

func newMQTTBroker(t *testing.T) (*net.TCPListener, *mqtt.ClientOptions) {
	broker := must(net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	t.Cleanup(func() { broker.Close() })
	options := mqtt.NewClientOptions().AddBroker("tcp://" + broker.Addr().String())
	// Paho's own way to connect would follow a proxy from the environment.
	options.SetCustomOpenConnectionFn(func(to *url.URL, _ mqtt.ClientOptions) (net.Conn, error) {
		return net.Dial("tcp", to.Host)
	})
	return broker, options
}

func TestPahoDoesNotSubscribeAgain(t *testing.T) {
	t.Parallel()
	broker, options := newMQTTBroker(t)
	connected := make(chan bool, 2)
	client := mqtt.NewClient(options.SetOnConnectHandler(func(mqtt.Client) { connected <- true }))
	client.Connect()
	conn := acceptDevice(t, broker)
	defer client.Disconnect(0)
	receive(t, connected)
	subscribed := client.Subscribe("shadow/update/delta", 1, nil)
	equal(t, "the first connection", acknowledgeNext(t, conn), "subscribe")
	receive(t, subscribed.Done())

	conn.Close()
	conn = acceptDevice(t, broker)
	receive(t, connected)
	client.Publish("reading", 1, false, "21")
	equal(t, "the second connection", acknowledgeNext(t, conn), "publish reading")
}

func TestTheShadowIsFetchedAfterEveryConnection(t *testing.T) {
	t.Parallel()
	broker, options := newMQTTBroker(t)
	deltas := make(chan string, 2)
	FollowShadow(options, "shadow", func(_ mqtt.Client, m mqtt.Message) {
		deltas <- string(m.Payload())
	})
	client := mqtt.NewClient(options)
	client.Connect()
	defer client.Disconnect(0)
	for range 2 {
		conn := acceptDevice(t, broker)
		equal(t, "the first step", acknowledgeNext(t, conn), "subscribe")
		equal(t, "the second step", acknowledgeNext(t, conn), "publish shadow/get")
		delta := packets.NewControlPacket(packets.Publish).(*packets.PublishPacket)
		delta.TopicName = "shadow/update/delta"
		delta.Payload = []byte("25")
		check(t, delta.Write(conn))
		equal(t, "the delta", receive(t, deltas), "25")
		conn.Close()
	}
}

func TestARefusedSubscriptionIsLogged(t *testing.T) {
	lines := captureLog(t)
	broker, options := newMQTTBroker(t)
	FollowShadow(options, "shadow", func(mqtt.Client, mqtt.Message) {})
	client := mqtt.NewClient(options)
	client.Connect()
	defer client.Disconnect(0)
	conn := acceptDevice(t, broker)
	refusal := packets.NewControlPacket(packets.Suback).(*packets.SubackPacket)
	refusal.MessageID = must(packets.ReadPacket(conn)).Details().MessageID
	refusal.ReturnCodes = []byte{1, 0x80}
	check(t, refusal.Write(conn))
	lines.await(t, "the subscription is refused")
}
