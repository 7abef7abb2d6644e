package io.gobridge.mqtt.transport;

import java.io.IOException;
import java.net.ProxySelector;
import java.net.Socket;

import javax.net.SocketFactory;

import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnectRequest;
import org.eclipse.paho.mqttv5.client.internal.TCPNetworkModule;
import org.eclipse.paho.mqttv5.common.MqttException;

/**
 * Initializes Paho and the socket classes in advance, without connecting. The first
 * connection would otherwise be slow, since Paho searches the whole class path for its
 * services and message catalogs. Internal.
 */
public final class DialWarmUp {

	private DialWarmUp() {
	}

	/** Creates a client for the request, and closes it again. */
	public static void run(ConnectRequest request) throws IOException, MqttException {
		BrokerAddress address = BrokerAddress.parse(request.uri());
		ConnectOptions.of(request, address);
		new PahoClient("gobridge-mqtt-warm-up", address.uri(), request.clientId(),
				new TCPNetworkModule(SocketFactory.getDefault(), address.host(), address.port(), ""))
			.close(true);
		ProxySelector.getDefault();
		try (Socket unconnected = new Socket()) {
			unconnected.setTcpNoDelay(true);
		}
	}

}
