package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.UnnotedRedriveException;
import io.gobridge.mqtt.inbox.queue.ReplayNotes;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.router.dispatch.ReplayRecorder;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.topic.TopicFilter;

/** Tells the inbox what its replays have to know about one route. Thread-safe. */
final class RouteReplayRecorder implements ReplayRecorder {

	/**
	 * A message that no replay can bring makes a gap of this many milliseconds, so that
	 * not each needs a checkpoint. The next gap is stored when half of it has passed.
	 */
	private static final long GAP = 10_000;

	private final ReplayNotes notes;

	/** The id of the route, and then its former ids. */
	private final List<String> ids;

	/** The latest arrival of a message that an earlier registration may have begun. */
	private final long begunBefore;

	private volatile long lastGap = Long.MIN_VALUE;

	private volatile long latestBegun = Long.MIN_VALUE;

	private RouteReplayRecorder(ReplayNotes notes, List<String> ids) {
		this.notes = notes;
		this.ids = ids;
		this.begunBefore = notes.begunUntil(Set.copyOf(ids));
	}

	/** Connects a route to the notes. */
	static RouteReplayRecorder attach(RouteDispatch dispatch, ReplayNotes notes) {
		RouteRegistration route = dispatch.route().registration();
		List<String> ids = Stream.concat(Stream.of(route.id()), route.formerly().stream()).toList();
		RouteReplayRecorder recorder = new RouteReplayRecorder(notes, ids);
		dispatch.recordForReplays(recorder);
		TransactionalHandler handler = route.transactionalHandler();
		if (handler != null) {
			Set<String> all = Set.copyOf(ids);
			handler.findReplayWith((message) -> notes.replayOf(all, message));
		}
		if (route.definition().filters().stream().anyMatch(TopicFilter::isShared)) {
			notes.shared(route.id());
		}
		return recorder;
	}

	/** The route begins a message of the inbox. */
	void begins(MqttDelivery message) {
		long receivedAt = message.receivedAt().toEpochMilli();
		if (receivedAt > this.latestBegun) {
			this.latestBegun = receivedAt;
			this.notes.begins(this.ids.getFirst(), receivedAt);
		}
	}

	/** A message has expired in the backlog. An earlier call may have written its row. */
	void expired(InboxReceipt receipt) {
		if (receipt.progress.attempts() > 0 || receipt.progress.isRetried() || receipt.progress.isRepeated()
				|| receipt.delivery.receivedAt().toEpochMilli() <= this.begunBefore) {
			noteGapAt(receipt.delivery);
		}
	}

	@Override
	public void bypasses(MqttDelivery message) {
		noteGapAt(message);
	}

	private void noteGapAt(MqttDelivery message) {
		long receivedAt = message.receivedAt().toEpochMilli();
		long last = this.lastGap;
		if (receivedAt < last || receivedAt > last + GAP / 2) {
			this.lastGap = receivedAt;
			this.notes.missing(this.ids.getFirst(), receivedAt, receivedAt + GAP);
		}
	}

	@Override
	public CompletableFuture<Void> redriven(MqttDelivery message) {
		return this.notes.redriven(this.ids, message).exceptionally((failure) -> {
			// Its record may stay beside its row, or be deleted before the note is
			// stored.
			long receivedAt = message.receivedAt().toEpochMilli();
			this.notes.missing(this.ids.getFirst(), receivedAt, receivedAt);
			throw new UnnotedRedriveException();
		});
	}

	@Override
	public CompletableFuture<Boolean> storeNotes() {
		return this.notes.storeAgain();
	}

}
