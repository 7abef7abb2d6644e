package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.Futures;

/**
 * Tells the {@link KeptMessages} what routes do besides reading the inbox. Any thread may
 * call it, except for {@link #store()}. Notes that arrive together share a checkpoint.
 */
public final class ReplayNotes {

	private final InboxLog<InboxQueue> log;

	private final KeptMessages kept;

	private final BacklogOperator.Host host;

	private final ProgressJournal.Checkpoint checkpoint;

	/** The notes that wait for a checkpoint. */
	private final List<CompletableFuture<Boolean>> unstored = new ArrayList<>();

	private final AtomicInteger unfinished = new AtomicInteger();

	public ReplayNotes(InboxLog<InboxQueue> log, QueueTable queues, BacklogOperator.Host host,
			ProgressJournal.Checkpoint checkpoint) {
		this.checkpoint = checkpoint;
		this.log = log;
		this.kept = queues.kept();
		this.host = host;
	}

	/**
	 * Notes that a route has handled a dead letter or stored retry.
	 * @param ids the id of the route, and then its former ids
	 * @return completes when the note is durable
	 */
	public CompletableFuture<Void> redriven(List<String> ids, MqttDelivery message) {
		Redriven redriven = Redriven.of(ids, message);
		return durably(() -> this.kept.history.redriven.add(redriven));
	}

	/** Notes that a replay would miss messages that a route handles within a time. */
	public void missing(String route, long start, long end) {
		durably(() -> this.kept.history.gaps.add(route, start, end));
	}

	/** Notes that other instances get a part of a route's messages. */
	public void shared(String route) {
		missing(route, ReplayGaps.BEGINNING, ReplayGaps.OPEN);
	}

	/** Notes that the inbox may have lost messages that arrived up to a time. */
	public void lostUntil(Instant time) {
		durably(() -> this.kept.history.gaps.addUntil(time.toEpochMilli()));
	}

	/**
	 * Notes that the broker had no session. If the inbox is unused too, the application
	 * has not handled a message yet.
	 */
	public void sessionIsNew() {
		this.host.run(() -> {
			if (this.log.nextSequence() == 1 && !InboxHealth.reportsLoss(this.log.path())) {
				this.kept.history.gaps.clearCommon();
				durably(this.log::markDirty);
			}
		});
	}

	/** Notes that a route begins a message. The next checkpoint stores that. */
	public void begins(String route, long receivedAt) {
		this.kept.history.rounds.begins(route, receivedAt);
	}

	/** The latest arrival of a message that a route with these ids may have begun. */
	public long begunUntil(Set<String> ids) {
		return this.kept.history.rounds.begunUntil(ids);
	}

	/** See {@link ReplayRounds}. */
	public long replayOf(Set<String> ids, MqttDelivery message) {
		return this.kept.history.rounds.replayOf(ids, message);
	}

	/** Stores the notes that have failed. The result is false if the inbox is closed. */
	public CompletableFuture<Boolean> storeAgain() {
		return durably(this.log::markDirty).thenApply((none) -> true)
			.exceptionallyCompose((failure) -> (Futures.unwrap(failure) instanceof IllegalStateException)
					? CompletableFuture.completedFuture(false) : CompletableFuture.failedFuture(failure));
	}

	/** Whether all notes are stored or have failed, and their callers know it. */
	public boolean isIdle() {
		return this.unfinished.get() == 0;
	}

	private CompletableFuture<Void> durably(Runnable note) {
		CompletableFuture<Void> stored = new CompletableFuture<>();
		this.unfinished.incrementAndGet();
		this.host.<Boolean>call((result) -> {
			note.run();
			this.unstored.add(result);
		}).whenComplete((done, failure) -> {
			Futures.complete(stored, null, failure);
			this.unfinished.decrementAndGet();
		});
		return stored;
	}

	/**
	 * Stores the waiting notes. If that fails, a later checkpoint stores them. Only for
	 * the thread of the inbox.
	 */
	public void store() {
		if (this.unstored.isEmpty()) {
			return;
		}
		List<CompletableFuture<Boolean>> waiting = List.copyOf(this.unstored);
		this.unstored.clear();
		try {
			this.checkpoint.write();
			waiting.forEach((note) -> note.complete(true));
		}
		catch (IOException | RuntimeException | OutOfMemoryError ex) {
			waiting.forEach((note) -> note.completeExceptionally(ex));
		}
	}

}
