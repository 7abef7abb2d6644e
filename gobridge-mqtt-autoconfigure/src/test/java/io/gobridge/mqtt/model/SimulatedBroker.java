package io.gobridge.mqtt.model;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SubscriptionRequest;
import org.jspecify.annotations.Nullable;

/**
 * The session of one client at a broker: subscriptions, queue, in-flight window. It does
 * something only when a step says so, and may answer badly.
 */
final class SimulatedBroker implements BrokerConnector {

	final Map<String, Subscription> subscriptions = new LinkedHashMap<>();

	final List<Copy> copies = new ArrayList<>();

	/** Whether every answer is as asked. */
	boolean good = true;

	@Nullable Link link;

	private final Setup setup;

	private final Random random;

	private final Violations violations;

	private final Deque<Copy> queue = new ArrayDeque<>();

	private final Map<Integer, Flight> flights = new LinkedHashMap<>();

	/** Every grant of a lower QoS than was asked for. */
	private final List<Subscription> downgrades = new ArrayList<>();

	/** The process that is its client. */
	private @Nullable BrokerWatch watch;

	private boolean kept;

	private int messages;

	private final SteppedClock clock;

	SimulatedBroker(Setup setup, Random random, Violations violations, SteppedClock clock) {
		this.clock = clock;
		this.setup = setup;
		this.random = random;
		this.violations = violations;
		if (setup.foreign() && setup.durable()) {
			this.kept = true;
			leaveForeign();
		}
	}

	/** Somebody else has subscribed in this session. */
	private void leaveForeign() {
		int[] identifiers = { 0, 77, World.identifierOf("a/#") };
		for (String filter : List.of("s/+", "a/1", "$share/g/b/+")) {
			if (this.random.nextBoolean()) {
				int identifier = this.setup.identifiers() ? identifiers[this.random.nextInt(3)] : 0;
				this.subscriptions.putIfAbsent(filter,
						new Subscription(filter, this.random.nextInt(3), identifier, false));
			}
		}
	}

	@Override
	public BrokerConnection connect(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		Link dialled = new Link(this, request.cleanStart(), listener);
		this.link = dialled;
		return dialled;
	}

	void accept() {
		Link dialled = this.link;
		if (dialled == null || dialled.connected || dialled.over) {
			return;
		}
		boolean present = this.kept && !dialled.cleanStart;
		if (!present) {
			forget();
			if (this.setup.foreign()) {
				leaveForeign();
			}
		}
		this.kept = true;
		dialled.connected = true;
		dialled.sessionPresent = present;
		this.violations.trace("CONNACK, Session Present = ", present);
		dialled.listener.connected(
				new ConnAck(this.setup.isMqtt311() ? ProtocolVersion.MQTT_3_1_1 : ProtocolVersion.MQTT_5, present,
						65535, 2, true, null, 0, true, this.setup.identifiers(), true, null, null, null, null, null));
		this.flights.forEach((packetId, flight) -> {
			if (flight.released) {
				release(dialled, packetId);
			}
			else {
				send(dialled, packetId, flight.copy, true);
			}
		});
		fill();
	}

	/** Another process is its client from now on. */
	void watch(BrokerWatch watch) {
		this.watch = watch;
	}

	void refuse() {
		Link dialled = this.link;
		if (dialled != null && !dialled.connected && !dialled.over) {
			dialled.end(new Disconnection(Disconnection.Kind.REFUSED, 0x88, "server unavailable", null));
		}
	}

	/** The connection has ended. */
	void ended() {
		if (!this.setup.durable()) {
			forget();
		}
	}

	/** The session is lost. */
	void forget() {
		Link current = this.link;
		if (current != null && current.connected && !current.over) {
			return;
		}
		this.queue.forEach((copy) -> copy.lost = true);
		this.flights.values().forEach((flight) -> flight.copy.lost = true);
		this.queue.clear();
		this.flights.clear();
		this.subscriptions.clear();
		this.kept = false;
	}

	/** The session comes back without a part of what was in it. */
	void damage(int part) {
		Link current = this.link;
		if (current != null && current.connected && !current.over) {
			return;
		}
		this.violations.trace("the broker loses a part of the session");
		if (part % 2 == 0 && !this.subscriptions.isEmpty()) {
			List<String> filters = List.copyOf(this.subscriptions.keySet());
			this.subscriptions.remove(filters.get(part % filters.size()));
		}
		else {
			this.queue.forEach((copy) -> copy.lost = true);
			this.queue.clear();
		}
	}

	boolean isConnected() {
		Link current = this.link;
		return current != null && current.connected && !current.over;
	}

	void read(int count) {
		if (this.link != null) {
			this.link.read(count);
		}
	}

	void write(int count) {
		if (this.link != null) {
			this.link.write(count);
		}
	}

	void drop(int written) {
		Link dropped = this.link;
		if (dropped != null && dropped.connected) {
			dropped.write(written);
			dropped.end(new Disconnection(Disconnection.Kind.LOST, -1, "end of stream", null));
		}
	}

	boolean isIdle() {
		return this.queue.isEmpty() && this.flights.isEmpty();
	}

	/** How often it has granted a filter at this QoS when a higher one was asked for. */
	long downgrades(String filter, int qos) {
		return this.downgrades.stream().filter((grant) -> grant.filter.equals(filter) && grant.qos == qos).count();
	}

	/** The messages that wait for room in the window. */
	List<Copy> queued() {
		return List.copyOf(this.queue);
	}

	String backlog() {
		return this.flights + " and " + this.queue;
	}

	/**
	 * Sends a message again, as if its acknowledgement took too long. It may cross the
	 * acknowledgement, but not twice, and is in transit for less than a second: a later
	 * copy cannot be told from a new message.
	 */
	private void repeat() {
		Link current = this.link;
		if (current == null || !isConnected() || !current.toClient.isEmpty() || !current.toBroker.isEmpty()) {
			return;
		}
		List<Map.Entry<Integer, Flight>> open = this.flights.entrySet()
			.stream()
			.filter((flight) -> !flight.getValue().released)
			.toList();
		if (!open.isEmpty()) {
			Map.Entry<Integer, Flight> repeated = open.get(this.random.nextInt(open.size()));
			send(current, repeated.getKey(), repeated.getValue().copy, true);
			Runnable arrival = current.toClient.remove();
			long sent = this.clock.nanoTime();
			current.toClient.add(() -> {
				if (this.clock.nanoTime() - sent < Duration.ofSeconds(1).toNanos()) {
					arrival.run();
				}
			});
		}
	}

	/** Somebody publishes. */
	void publish(String topic, int qos) {
		if (!this.kept) {
			return;
		}
		if (this.setup.isMqtt311()) {
			repeat();
		}
		this.messages++;
		List<Subscription> plain = new ArrayList<>();
		for (Subscription subscription : this.subscriptions.values()) {
			if (Filters.matches(subscription.filter, topic)) {
				if (this.setup.copies() || Filters.isShared(subscription.filter)) {
					enqueue(topic, qos, List.of(subscription));
				}
				else {
					plain.add(subscription);
				}
			}
		}
		if (!plain.isEmpty()) {
			enqueue(topic, qos, plain);
		}
		fill();
	}

	private void enqueue(String topic, int qos, List<Subscription> of) {
		int granted = of.stream().mapToInt(Subscription::qos).max().orElseThrow();
		Copy copy = new Copy(this.copies.size(), this.messages, topic, Math.min(qos, granted),
				of.stream().map(Subscription::filter).toList(),
				of.stream().mapToInt(Subscription::identifier).filter((identifier) -> identifier != 0).toArray(),
				of.stream().allMatch(Subscription::ours));
		this.copies.add(copy);
		watch().published(copy);
		this.violations.trace("published: ", copy);
		Link current = this.link;
		if (copy.qos > 0) {
			this.queue.add(copy);
		}
		else if (current != null && isConnected()) {
			send(current, 0, copy, false);
		}
	}

	private void fill() {
		Link current = this.link;
		int window = this.setup.window();
		while (current != null && isConnected() && this.flights.size() < window && !this.queue.isEmpty()) {
			int packetId = 1;
			while (this.flights.containsKey(packetId)) {
				packetId++;
			}
			Copy copy = this.queue.remove();
			this.flights.put(packetId, new Flight(copy));
			send(current, packetId, copy, false);
		}
	}

	private void send(Link to, int packetId, Copy copy, boolean duplicate) {
		Arrival arrival = new Arrival(copy, packetId, duplicate, to.sessionPresent);
		to.toClient.add(() -> {
			this.violations.trace("PUBLISH ", packetId, duplicate ? " again: " : ": ", copy);
			to.listener.publish(arrival, packetId, copy.identifiers);
		});
	}

	private void release(Link to, int packetId) {
		to.toClient.add(() -> {
			this.violations.trace("PUBREL ", packetId);
			to.listener.released(packetId);
		});
	}

	void pubAck(int packetId) {
		Flight flight = this.flights.remove(packetId);
		this.violations.unless(flight != null && flight.copy.qos == 1, "The broker does not expect PUBACK ", packetId);
		fill();
	}

	void pubRec(Link from, int packetId) {
		Flight flight = this.flights.get(packetId);
		if (flight == null || flight.copy.qos != 2 || flight.released) {
			this.violations.add("The broker does not expect PUBREC " + packetId);
			return;
		}
		flight.released = true;
		release(from, packetId);
	}

	void pubComp(int packetId) {
		Flight flight = this.flights.remove(packetId);
		this.violations.unless(flight != null && flight.released, "The broker does not expect PUBCOMP ", packetId);
		fill();
	}

	Violations violations() {
		return this.violations;
	}

	BrokerWatch watch() {
		return Objects.requireNonNull(this.watch);
	}

	private boolean isBad(int times) {
		return !this.good && this.random.nextInt(10) < times;
	}

	/**
	 * Carries out a SUBSCRIBE.
	 * @return the codes, or {@code null} where there is no answer
	 */
	@Nullable List<Integer> subscribe(List<SubscriptionRequest> requests, int identifier) {
		boolean silent = isBad(2);
		if (silent && this.random.nextBoolean()) {
			return null;
		}
		List<Integer> codes = new ArrayList<>();
		for (SubscriptionRequest request : requests) {
			if (isBad(2)) {
				codes.add(0x87);
				continue;
			}
			// In MQTT 3.1.1 a lower QoS stays until the next connection, so there may be
			// no
			// rest.
			int qos = (isBad(2) && !this.setup.isMqtt311()) ? this.random.nextInt(request.qos() + 1) : request.qos();
			Subscription granted = new Subscription(request.filter(), qos, identifier, true);
			this.subscriptions.put(request.filter(), granted);
			if (qos < request.qos()) {
				this.downgrades.add(granted);
			}
			codes.add(qos);
		}
		return silent ? null : codes;
	}

	/**
	 * Carries out an UNSUBSCRIBE.
	 * @return the codes, or {@code null} where there is no answer
	 */
	@Nullable List<Integer> unsubscribe(List<String> filters) {
		boolean silent = isBad(2);
		if (silent && this.random.nextBoolean()) {
			return null;
		}
		List<Integer> codes = new ArrayList<>();
		for (String filter : filters) {
			if (isBad(2)) {
				codes.add(0x83);
				continue;
			}
			boolean existed = this.subscriptions.remove(filter) != null;
			codes.add((existed || !this.setup.truthful()) ? 0 : 0x11);
			if (!this.setup.buffering()) {
				this.queue.removeIf((copy) -> {
					boolean unwanted = copy.filters.stream().noneMatch(this.subscriptions::containsKey);
					copy.lost |= unwanted;
					return unwanted;
				});
			}
		}
		if (isBad(1)) {
			codes.remove(codes.size() - 1);
		}
		return silent ? null : codes;
	}

	/**
	 * A subscription.
	 *
	 * @param filter the topic filter
	 * @param qos the granted QoS
	 * @param identifier the subscription identifier, or 0
	 * @param ours whether this process has made it
	 */
	record Subscription(String filter, int qos, int identifier, boolean ours) {
	}

	private static final class Flight {

		private final Copy copy;

		/** PUBREC has come. */
		private boolean released;

		private Flight(Copy copy) {
			this.copy = copy;
		}

		@Override
		public String toString() {
			return this.copy + (this.released ? " (released)" : "");
		}

	}

}
