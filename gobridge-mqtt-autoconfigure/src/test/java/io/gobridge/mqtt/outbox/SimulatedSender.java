package io.gobridge.mqtt.outbox;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.OverflowPolicy;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.session.BareConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.session.TestEpochs;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;

/**
 * Sends from a real store to a simulated broker, in stepped time. A payload begins with
 * the number of its message.
 */
final class SimulatedSender implements UnsentMessages {

	static final int RECEIVE_MAXIMUM = 100;

	final List<Attempt> attempts = new ArrayList<>();

	final List<Integer> deadLetters = new ArrayList<>();

	final DurableOutbox outbox;

	ToIntFunction<OutboundPublish> reasonCode = (publish) -> 0;

	Duration roundTrip = Duration.ZERO;

	Duration scanTime = Duration.ZERO;

	int scans;

	int payloadsRead;

	private final SteppedClock clock;

	private final SteppedLoop loop;

	private final SessionHandle handle;

	private final long startedAt;

	private ConnectionEpoch epoch;

	private int connections;

	SimulatedSender(Outbox store, SteppedClock clock, SteppedLoop loop) {
		this.clock = clock;
		this.loop = loop;
		this.startedAt = clock.nanoTime();
		this.handle = new SessionHandle(new Degradations("s", clock).newOwner(), SessionLeadership.NONE);
		OutboundMessages messages = new OutboundMessages("s", PublishSettings.DEFAULT, new PacketIdentifiers(), loop,
				clock, Runnable::run);
		OutboxSettings settings = new OutboxSettings(false, Duration.ofSeconds(30),
				MemoryBudget.fixed(PublishSettings.DEFAULT_BUFFER_MEMORY), OverflowPolicy.WAIT,
				MemoryBudget.fixed(OutboxSettings.CALLER_MEMORY), false);
		this.outbox = new DurableOutbox("s", stepped(store), settings, messages, this, loop, clock, this.handle,
				Runnable::run);
		this.outbox.start();
	}

	/** Waits for each operation, so that no time passes while the store works. */
	private Outbox stepped(Outbox store) {
		return (Outbox) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Outbox.class },
				(proxy, method, arguments) -> {
					Object result = switch (method.getName()) {
						// A joint renewal waits in real time.
						case "renew" -> store.hold();
						// The tests store their messages without waking the sender.
						case "isWorthReading" -> !store.isShared() || store.isWorthReading();
						default -> method.invoke(store, arguments);
					};
					if (result instanceof CompletableFuture<?> future && future.join() instanceof List<?> entries) {
						this.payloadsRead += entries.size();
					}
					return method.getName().equals("scan") ? scanned() : result;
				});
	}

	private CompletableFuture<Void> scanned() {
		this.scans++;
		CompletableFuture<Void> scanned = new CompletableFuture<>();
		this.loop.schedule(() -> scanned.complete(null), this.scanTime);
		return scanned;
	}

	void connect() {
		this.loop.runReady();
		ConnAck ack = new ConnAck(ProtocolVersion.MQTT_5, this.connections > 0, RECEIVE_MAXIMUM, 1, true, null, 0, true,
				true, true, null, null, null, null, null);
		this.epoch = TestEpochs.of(++this.connections, ack, new Connection());
		this.outbox.opened(this.epoch);
		this.loop.runReady();
	}

	void disconnect() {
		this.epoch.retire();
		this.outbox.retired(this.epoch);
	}

	List<Degradation> problems() {
		return this.handle.degradations().current();
	}

	List<Integer> accepted(String topic) {
		return this.attempts.stream()
			.filter((attempt) -> attempt.reasonCode() == 0 && attempt.topic().equals(topic))
			.map(Attempt::number)
			.toList();
	}

	List<Integer> secondsOfAttempts(int number) {
		return this.attempts.stream().filter((attempt) -> attempt.number() == number).map(Attempt::second).toList();
	}

	static int number(OutboundPublish publish) {
		return ByteBuffer.wrap(publish.payload()).getInt();
	}

	@Override
	public boolean keeps() {
		return true;
	}

	@Override
	public CompletableFuture<Void> keep(OutboxRecord record, MqttPublishException failure, int attempts) {
		this.deadLetters.add(number(record.publish()));
		return CompletableFuture.completedFuture(null);
	}

	private void receive(OutboundPublish publish, int packetId) {
		int code = this.reasonCode.applyAsInt(publish);
		int second = (int) Duration.ofNanos(this.clock.nanoTime() - this.startedAt).toSeconds();
		this.attempts.add(new Attempt(publish.topic(), number(publish), second, code));
		ConnectionEpoch current = this.epoch;
		Runnable answer = () -> {
			if (!current.isRetired()) {
				this.outbox.answered(PublishAnswer.PUBACK, packetId, code, null);
			}
		};
		if (this.roundTrip.isZero()) {
			this.loop.execute(answer);
		}
		else {
			this.loop.schedule(answer, this.roundTrip);
		}
	}

	record Attempt(String topic, int number, int second, int reasonCode) {
	}

	private final class Connection implements BareConnection {

		@Override
		public boolean publish(OutboundPublish publish, int packetId, boolean duplicate) {
			receive(publish, packetId);
			return true;
		}

	}

}
