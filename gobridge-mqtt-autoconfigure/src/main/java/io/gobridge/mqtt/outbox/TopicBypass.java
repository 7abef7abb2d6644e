package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.outbox.Outbox.Listed;
import io.gobridge.mqtt.outbox.RefusedTopics.State;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Chooses the messages to read while {@link RefusedTopics} blocks a topic. Messages are
 * read in pages. A page with the retries of blocked topics alternates with a page of the
 * other topics' messages, so that neither kind starves the other.
 * <p>
 * A transaction that commits late can add a message anywhere among the skipped messages
 * of blocked topics. Only a scan of the whole outbox is sure to find that message, and so
 * to keep the other topics in order. Scans are expensive, so each scan lists enough
 * messages for many pages, and is followed by a pause. A retry needs no scan.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class TopicBypass {

	private static final int MAX_LISTED = 16_384;

	/** The pause after a scan is this many times as long as the scan took. */
	private static final int REST = 4;

	private final Outbox outbox;

	private final RefusedTopics topics;

	private final SessionClock clock;

	/**
	 * The messages that the last scan has listed and that are not read yet, oldest first.
	 */
	private Deque<Listed> listed = new ArrayDeque<>();

	/**
	 * Whether the last scan stayed below {@link #MAX_LISTED}, and so has listed all
	 * messages that it did not skip.
	 */
	private boolean complete;

	/**
	 * Whether a new scan is needed, to unblock a topic or to find the message that it
	 * retries next.
	 */
	private boolean outdated;

	/** Whether the last page consists of retries. */
	private boolean retries;

	private long scannedAt;

	private long restsUntil;

	TopicBypass(Outbox outbox, RefusedTopics topics, SessionClock clock) {
		this.outbox = outbox;
		this.topics = topics;
		this.clock = clock;
		this.restsUntil = clock.nanoTime();
	}

	/** Discards the last scan. */
	void reset() {
		this.listed = new ArrayDeque<>();
		this.complete = false;
		this.outdated = false;
	}

	/**
	 * Checks whether a topic's state calls for a new scan. Called periodically, so that
	 * one scan serves the changes of many topics.
	 */
	void checkTopics() {
		this.outdated = this.topics.has(State.SETTLING) || this.topics.has(State.RECOVERED)
				|| (this.listed.isEmpty() && this.topics.has(State.SEARCHING));
	}

	/**
	 * Whether to scan before the next page.
	 * @param more whether messages may have been stored since the last scan
	 */
	boolean isScanDue(boolean more) {
		return this.restsUntil - this.clock.nanoTime() <= 0
				&& (this.outdated || (this.listed.isEmpty() && (more || !this.complete)));
	}

	/**
	 * Unblocks the topics that are ready for it (see {@link RefusedTopics#reopen}), and
	 * discards the last scan. The caller then scans only if a topic is still blocked.
	 */
	void restart(Set<String> topicsInFlight) {
		this.topics.reopen(topicsInFlight, this.complete && this.listed.isEmpty());
		reset();
	}

	/**
	 * Lists the oldest messages, except those of skipped topics and those with the given
	 * keys. The caller passes the result to {@link #scanned}.
	 */
	CompletableFuture<Deque<Listed>> scan(Set<String> except) {
		this.scannedAt = this.clock.nanoTime();
		Deque<Listed> found = new ArrayDeque<>();
		return this.outbox.scan((message) -> {
			if (!this.topics.isSkipped(message.topic()) && !except.contains(message.key())) {
				found.addFirst(message);
				if (found.size() > MAX_LISTED) {
					found.removeLast();
				}
			}
		}).thenApply((none) -> found);
	}

	/** Stores the result of a scan, and returns the pause before the next scan. */
	Duration scanned(Deque<Listed> found) {
		this.listed = found;
		this.complete = found.size() < MAX_LISTED;
		long now = this.clock.nanoTime();
		// Cap the pause, since the scan may have been slow only because the store
		// stalled.
		long rest = Math.min(REST * (now - this.scannedAt), Backoff.LONGEST_IN_OUTAGE.toNanos());
		this.restsUntil = now + rest;
		return Duration.ofNanos(rest);
	}

	/**
	 * Chooses the next messages to read. After reading them, the caller must call
	 * {@link #pageRead}.
	 */
	List<Listed> nextPage(int limit) {
		List<Listed> page = nextFromOtherSource(limit);
		return page.isEmpty() ? nextFromOtherSource(limit) : page;
	}

	private List<Listed> nextFromOtherSource(int limit) {
		this.retries = !this.retries;
		List<Listed> page = new ArrayList<>();
		while (page.size() < limit) {
			Listed next = this.retries ? this.topics.nextRetry() : this.listed.poll();
			if (next == null) {
				break;
			}
			if (this.retries || !this.topics.isSkipped(next.topic())) {
				page.add(next);
			}
		}
		return page;
	}

	/**
	 * Handles the messages that were chosen for a page, but that the read did not return.
	 * If the read stopped at its byte limit before such a message, the message is chosen
	 * again later. Otherwise it is assumed to have left the outbox.
	 * @param full whether the read stopped at its byte limit, so that the page's later
	 * messages may still exist
	 */
	void pageRead(List<Listed> page, List<Outbox.Entry> entries, boolean full) {
		Set<String> found = entries.stream().map(Outbox.Entry::key).collect(Collectors.toSet());
		boolean cutOff = full;
		for (int index = page.size() - 1; index >= 0; index--) {
			Listed message = page.get(index);
			if (found.contains(message.key())) {
				cutOff = false;
			}
			else if (cutOff && this.retries) {
				this.topics.reschedule(message.topic());
			}
			else if (cutOff) {
				this.listed.addFirst(message);
			}
			else if (this.retries) {
				this.topics.headVanished(message.topic());
			}
		}
	}

}
