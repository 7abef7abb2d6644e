package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.session.AnnouncedLimits;
import io.gobridge.mqtt.session.BareConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SubscriptionAck;
import io.gobridge.mqtt.session.SubscriptionRequest;
import io.gobridge.mqtt.session.TestEpochs;
import org.jspecify.annotations.Nullable;

/**
 * Writes down which acknowledgements would have left, and lets the test answer what is
 * asked of the broker.
 */
public final class RecordedConnection implements BareConnection {

	public final List<String> written = new CopyOnWriteArrayList<>();

	/** What was to be written, whether it was or not. */
	public final List<String> attempts = new CopyOnWriteArrayList<>();

	/** SUBSCRIBE and UNSUBSCRIBE packets that have no answer, the oldest first. */
	public final Deque<String> asked = new ArrayDeque<>();

	private final Deque<CompletableFuture<SubscriptionAck>> answers = new ArrayDeque<>();

	/** Thrown instead of writing. */
	public volatile @Nullable Error failure;

	public volatile boolean up = true;

	volatile boolean over;

	@Nullable AnnouncedLimits limits;

	/** Those that have no answer, the oldest first. */
	final Deque<CompletableFuture<Void>> pings = new ArrayDeque<>();

	/** Runs where the writing thread may lose its processor to another. */
	public volatile Runnable beforeWrite = () -> {
	};

	public ConnectionEpoch epoch(long number, boolean sessionPresent) {
		ConnAck ack = new ConnAck(ProtocolVersion.MQTT_5, sessionPresent, 65535, 2, true, null, 0, true, true, true,
				null, null, null, null, null);
		return TestEpochs.of(number, ack, this);
	}

	private static String code(int reasonCode) {
		return (reasonCode != 0) ? " 0x" + Integer.toHexString(reasonCode) : "";
	}

	private boolean write(String packet) {
		this.attempts.add(packet);
		this.beforeWrite.run();
		Error thrown = this.failure;
		if (thrown != null) {
			throw thrown;
		}
		if (this.up) {
			this.written.add(packet);
		}
		return this.up;
	}

	@Override
	public boolean pubAck(int packetId, int reasonCode) {
		return write("PUBACK " + packetId + code(reasonCode));
	}

	@Override
	public boolean pubRec(int packetId, int reasonCode) {
		return write("PUBREC " + packetId + code(reasonCode));
	}

	@Override
	public void pubComp(int packetId, int reasonCode) {
		write("PUBCOMP " + packetId + code(reasonCode));
	}

	@Override
	public void pubRel(int packetId) {
		write("PUBREL " + packetId);
	}

	@Override
	public CompletableFuture<SubscriptionAck> subscribe(List<SubscriptionRequest> filters, int identifier) {
		return ask("SUBSCRIBE " + String.join(" ", filters.stream().map(SubscriptionRequest::filter).toList()));
	}

	@Override
	public CompletableFuture<SubscriptionAck> unsubscribe(List<String> filters) {
		return ask("UNSUBSCRIBE " + String.join(" ", filters));
	}

	private CompletableFuture<SubscriptionAck> ask(String packet) {
		CompletableFuture<SubscriptionAck> answer = new CompletableFuture<>();
		this.asked.add(packet);
		this.answers.add(answer);
		return answer;
	}

	public void answer(Integer... codes) {
		this.asked.remove();
		this.answers.remove().complete(new SubscriptionAck(List.of(codes), null));
	}

	@Override
	public CompletableFuture<Void> ping() {
		if (!this.up) {
			return CompletableFuture.completedFuture(null);
		}
		this.pings.add(new CompletableFuture<>());
		return this.pings.getLast();
	}

	@Override
	public @Nullable AnnouncedLimits announcedLimits() {
		return this.limits;
	}

	@Override
	public boolean isOver() {
		return this.over;
	}

	@Override
	public void close(Duration bound, int reasonCode) {
		this.up = false;
	}

}
