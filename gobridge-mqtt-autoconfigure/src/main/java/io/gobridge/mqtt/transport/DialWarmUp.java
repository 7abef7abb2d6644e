package io.gobridge.mqtt.transport;

import java.io.IOException;
import java.net.ProxySelector;
import java.net.Socket;

import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnectRequest;
import org.eclipse.paho.mqttv5.common.MqttException;

/**
 * Initializes Paho's encoder and the socket classes in advance, without connecting. The
 * first connection would otherwise be slow. Internal.
 */
public final class DialWarmUp {

	private DialWarmUp() {
	}

	/** Encodes the request's CONNECT, and creates a socket. */
	public static void run(ConnectRequest request) throws IOException, MqttException {
		ConnectOptions.packet(request, ConnectOptions.of(request, BrokerAddress.parse(request.uri())));
		ProxySelector.getDefault();
		try (Socket unconnected = new Socket()) {
			unconnected.setTcpNoDelay(true);
		}
	}

}
