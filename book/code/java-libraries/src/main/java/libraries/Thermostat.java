package libraries;

import org.eclipse.paho.client.mqttv3.MqttCallbackExtended;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stays connected to its shadow. A subclass applies the messages that arrive. */
abstract class Thermostat implements MqttCallbackExtended {
    private static final Logger LOG = LoggerFactory.getLogger(Thermostat.class);
    private static final String SHADOW = "things/d1/shadow/";

    private final MqttClient client;

    Thermostat(MqttClient client) {
        this.client = client;
    }

    void connect() throws MqttException {
        var options = new MqttConnectOptions();
        options.setAutomaticReconnect(true); // off by default
        client.setTimeToWait(30_000); // by default a call waits for ever
        client.setCallback(this);
        client.connect(options);
    }

    // Paho reconnects with a clean session and does not subscribe again, so a device
    // that subscribes only in main() hears nothing after its first outage.
    @Override
    public void connectComplete(boolean reconnected, String broker) {
        // Messages queue up until this returns, and a full queue blocks the broker's
        // answers too. So wait for those in another thread.
        new Thread(() -> {
            try {
                fetchShadow();
            } catch (MqttException error) {
                LOG.error("The shadow is not fetched until the next connection", error);
            }
        }).start();
    }

    // Subscribe first, so that no change falls between the two steps. Take one topic
    // at a time, because with several Paho throws nothing when the broker refuses.
    void fetchShadow() throws MqttException {
        client.subscribe(SHADOW + "update/delta");
        client.subscribe(SHADOW + "get/accepted");
        client.publish(SHADOW + "get", new byte[0], 1, false);
    }
}
