package io.gobridge.mqtt.model;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.BareDelivery;
import io.gobridge.mqtt.message.MqttDelivery;

/** A published message, and what has become of it. */
final class InboxMessage {

	private static final Pattern MARKER = Pattern.compile("<message (\\d+)>");

	private static final int MARKER_BYTES = 20;

	final int number;

	final String topic;

	private final int size;

	/** The handlers that subscribed to its topic when it was acknowledged. */
	final Set<DeployedHandler> owedTo = new HashSet<>();

	/** For each success and each dead letter, the handlers that it stands for. */
	final Set<Set<DeployedHandler>> outcomes = new HashSet<>();

	/** The handlers that had it as their own, and not from a stranded backlog. */
	final Set<DeployedHandler> servedDirectly = new HashSet<>();

	/** The number of the deployment in which it was acknowledged. */
	int deployment;

	/** How often a crash caught it unacknowledged, so that it may be stored again. */
	int resends;

	boolean sent;

	InboxMessage(int number, String topic, int size) {
		this.number = number;
		this.topic = topic;
		this.size = size;
	}

	MqttDelivery send() {
		byte[] marker = ("<message " + this.number + ">").getBytes(StandardCharsets.ISO_8859_1);
		Delivery delivery = new Delivery(this.topic, Arrays.copyOf(marker, MARKER_BYTES + this.size), this.sent);
		this.sent = true;
		return delivery;
	}

	static int numberOf(MqttDelivery delivery) {
		return numbersIn(Arrays.copyOf(delivery.payload(), MARKER_BYTES)).get(0);
	}

	/** The messages whose payloads begin in these bytes. */
	static List<Integer> numbersIn(byte[] bytes) {
		List<Integer> numbers = new ArrayList<>();
		for (Matcher marker = MARKER.matcher(new String(bytes, StandardCharsets.ISO_8859_1)); marker.find();) {
			numbers.add(Integer.valueOf(marker.group(1)));
		}
		return numbers;
	}

	@Override
	public String toString() {
		return this.topic + "@" + this.number;
	}

	private record Delivery(String topic, byte[] payload, boolean duplicate) implements BareDelivery {

		@Override
		public int qos() {
			return 1;
		}

		@Override
		public String session() {
			return "model";
		}

	}

}
