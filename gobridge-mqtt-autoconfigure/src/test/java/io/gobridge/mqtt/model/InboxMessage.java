package io.gobridge.mqtt.model;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.BareDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/** A published message, and what has become of it. */
final class InboxMessage {

	private static final Pattern MARKER = Pattern.compile("<message (\\d+)>");

	private static final int MARKER_BYTES = 20;

	final int number;

	final String topic;

	final int qos;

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

	/** Whether it was sent while the inbox was being opened again. */
	boolean postponed;

	/** The handlers for which an operator has skipped or discarded its only copy. */
	final Set<DeployedHandler> skippedFor = new HashSet<>();

	/** How often an operator has asked to skip or discard it. */
	int skips;

	/** Whether a stop with the preset has left it unacknowledged. */
	boolean leftToBroker;

	/** The number of the process that it was first sent to. */
	int firstProcess;

	private @Nullable Duration expiry;

	private Instant receivedAt = Instant.EPOCH;

	InboxMessage(int number, String topic, int qos, int size) {
		this.number = number;
		this.topic = topic;
		this.qos = qos;
		this.size = size;
	}

	void expireSoon(Instant now) {
		this.expiry = Duration.ofSeconds(2);
		this.receivedAt = now;
	}

	/** If so, it is owed to nobody, and may end at any time. */
	boolean expires() {
		return this.expiry != null;
	}

	/** Whether it is stored once, and ahead of all later messages. */
	boolean keepsItsPlace() {
		return this.resends == 0 && !this.leftToBroker && this.skips == 0;
	}

	MqttDelivery send() {
		byte[] marker = ("<message " + this.number + ">").getBytes(StandardCharsets.ISO_8859_1);
		Delivery delivery = new Delivery(this.topic, Arrays.copyOf(marker, MARKER_BYTES + this.size), this.qos,
				this.sent, this.expiry, this.receivedAt);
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
		return this.topic + "@" + this.number + ((this.qos == 0) ? " (QoS 0)" : "") + (expires() ? " (expires)" : "");
	}

	private record Delivery(String topic, byte[] payload, int qos, boolean duplicate, @Nullable Duration messageExpiry,
			Instant receivedAt) implements BareDelivery {

		@Override
		public String session() {
			return "model";
		}

	}

}
