package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ThermostatTest {
    private enum Packet { RESERVED, CONNECT, CONNACK, PUBLISH, PUBACK, REC, REL, COMP, SUBSCRIBE }

    private static final byte REFUSED = (byte) 0x80;
    /** A PUBLISH of QoS 0 to the topic "t". */
    private static final byte[] MESSAGE = {0x30, 3, 0, 1, 't'};

    @AutoClose
    private ServerSocket broker;
    private MqttClient client;
    private final BlockingQueue<Packet> received = new LinkedBlockingQueue<>();
    private final Semaphore fetched = new Semaphore(0);
    private volatile Socket connection;
    private volatile byte grantedQos = 1;
    private volatile int messagesBeforeEachAnswer;

    @BeforeEach
    void startBroker() throws Exception {
        broker = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        new Thread(this::serve).start();
        client = new MqttClient(
                "tcp://127.0.0.1:" + broker.getLocalPort(), "d1", new MemoryPersistence());
    }

    @AfterEach
    void disconnect() throws MqttException {
        client.disconnectForcibly(0, 1);
        client.close(true);
    }

    @Test
    void reconnectingAloneDoesNotSubscribeAgain() throws Exception {
        var options = new MqttConnectOptions();
        assertFalse(options.isAutomaticReconnect());
        assertTrue(options.isCleanSession());
        assertEquals(-1, client.getTimeToWait());
        options.setAutomaticReconnect(true);
        client.connect(options);
        client.subscribe("delta");
        expect(Packet.CONNECT, Packet.SUBSCRIBE);
        connection.close();
        expect(Packet.CONNECT);
        Await.until(client::isConnected);
        client.publish("reading", new byte[0], 1, false);
        expect(Packet.PUBLISH);
    }

    @Test
    void itSubscribesAndFetchesAfterEveryConnection() throws Exception {
        thermostat().connect();
        expect(Packet.CONNECT, Packet.SUBSCRIBE, Packet.SUBSCRIBE, Packet.PUBLISH);
        fetched.acquire();
        connection.close();
        expect(Packet.CONNECT, Packet.SUBSCRIBE, Packet.SUBSCRIBE, Packet.PUBLISH);
        fetched.acquire();
    }

    @Test
    void aBurstOfMessagesDoesNotStallTheFetch() throws Exception {
        messagesBeforeEachAnswer = 30; // Paho queues 10
        thermostat().connect();
        fetched.acquire();
    }

    @Test
    void aRefusedSubscriptionIsAnError() throws Exception {
        grantedQos = REFUSED;
        client.connect();
        var error = assertThrows(MqttException.class, thermostat()::fetchShadow);
        assertEquals(MqttException.REASON_CODE_SUBSCRIBE_FAILED, error.getReasonCode());
    }

    private Thermostat thermostat() {
        return new Thermostat(client) {
            @Override
            public void messageArrived(String topic, MqttMessage message) {}

            @Override
            public void connectionLost(Throwable cause) {}

            @Override
            public void deliveryComplete(IMqttDeliveryToken token) {
                fetched.release();
            }
        };
    }

    private void expect(Packet... packets) throws InterruptedException {
        for (Packet packet : packets) {
            assertEquals(packet, received.take());
        }
    }

    private void serve() {
        while (!broker.isClosed()) {
            try (Socket accepted = broker.accept()) {
                connection = accepted;
                var input = new DataInputStream(accepted.getInputStream());
                while (true) {
                    int type = input.readUnsignedByte() >> 4;
                    // All packets here are short, so their length takes one byte.
                    byte[] body = input.readNBytes(input.readUnsignedByte());
                    if (type < Packet.values().length) {
                        Packet packet = Packet.values()[type];
                        if (packet != Packet.CONNECT) {
                            sendMessages();
                        }
                        accepted.getOutputStream().write(acknowledge(packet, body));
                        received.add(packet);
                    }
                }
            } catch (IOException closed) {
                // The test has cut the connection, or has ended.
            }
        }
    }

    private void sendMessages() throws IOException {
        for (int i = 0; i < messagesBeforeEachAnswer; i++) {
            connection.getOutputStream().write(MESSAGE);
        }
    }

    /** An acknowledgement repeats the packet's identifier, which has two bytes. */
    private byte[] acknowledge(Packet packet, byte[] body) {
        int end = body.length;
        return switch (packet) {
            case CONNECT -> new byte[] {0x20, 2, 0, 0};
            case SUBSCRIBE -> new byte[] {(byte) 0x90, 3, body[0], body[1], grantedQos};
            case PUBLISH -> new byte[] {0x40, 2, body[end - 2], body[end - 1]};
            default -> throw new AssertionError(packet);
        };
    }
}
