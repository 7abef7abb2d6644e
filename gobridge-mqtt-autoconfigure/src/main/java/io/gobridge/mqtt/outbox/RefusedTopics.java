package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * Blocks the topics on which the broker refuses messages without saying why, as a cluster
 * does while the node with a receiver's queue is down. Only the oldest message of a
 * blocked topic (its {@code head}) is retried. The delays grow, since each attempt can
 * deliver a duplicate to the other receivers.
 * <p>
 * A topic is blocked only while it has messages, so the size of the outbox limits the
 * number of blocked topics. This state is kept only in memory. If another instance takes
 * over the outbox, the grace period ({@link #GRACE}) of each topic starts again.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class RefusedTopics {

	/**
	 * The grace period, during which no message of a refused topic is given up. It starts
	 * with the topic's first refusal after its last success.
	 */
	private static final Duration GRACE = Duration.ofMinutes(5);

	private static final int ATTEMPTS = 5;

	private static final Duration FIRST_DELAY = Duration.ofSeconds(1);

	private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);

	private static final int MAX_REMEMBERED = 10_000;

	private static final String SUBJECT = "topics";

	private final Map<String, Topic> blocked = new ConcurrentHashMap<>();

	private final Queue<Topic> schedule = new PriorityQueue<>((one, other) -> Long.signum(one.dueAt - other.dueAt));

	/**
	 * The time of the first refusal, for topics that were unblocked without a success. A
	 * topic that is evicted from this map gets a new grace period.
	 */
	private final Map<String, Long> remembered = new LinkedHashMap<>();

	private final SessionClock clock;

	private final Degradations degradations;

	RefusedTopics(SessionClock clock, Degradations degradations) {
		this.clock = clock;
		this.degradations = degradations;
	}

	static boolean isUnspecific(MqttPublishException failure) {
		return failure.getReasonCode() == ReasonCodes.UNSPECIFIED_ERROR
				|| failure.getReasonCode() == ReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR;
	}

	boolean isEmpty() {
		return this.blocked.isEmpty();
	}

	/**
	 * Blocks a topic at once, before the session thread has processed the refusal. Any
	 * thread may call this.
	 */
	void block(String name) {
		this.blocked.computeIfAbsent(name, Topic::new);
	}

	/**
	 * Whether the topic is blocked, so that only its head may be sent. Any thread may
	 * call this.
	 */
	boolean isBlocked(String name) {
		return find(name) != null;
	}

	/**
	 * Whether reading the outbox skips this topic's messages. That is so for a blocked
	 * topic, except while its head is being searched for. Any thread may call this.
	 */
	boolean isSkipped(String name) {
		Topic topic = find(name);
		return topic != null && topic.state != State.SEARCHING;
	}

	private @Nullable Topic find(String name) {
		return isEmpty() ? null : this.blocked.get(name);
	}

	/** Whether this message is the head of a blocked topic, and is being retried. */
	boolean isRetrying(Outbox.Entry entry) {
		Topic topic = find(entry.topic());
		return topic != null && topic.state == State.RETRYING && topic.head.equals(entry.key());
	}

	/** Returns how often a message has been refused as its topic's head. */
	int attempts(Outbox.Entry entry) {
		Topic topic = find(entry.topic());
		return (topic != null && topic.head.equals(entry.key())) ? topic.attempts : 0;
	}

	/**
	 * Records a refusal whose reason code names no cause, and returns whether the message
	 * is to be sent again.
	 */
	boolean refused(Outbox.Entry entry, MqttPublishException failure) {
		long now = this.clock.nanoTime();
		Topic topic = this.blocked.computeIfAbsent(entry.topic(), Topic::new);
		Long earlier = (topic.firstRefusal != null) ? topic.firstRefusal : this.remembered.remove(topic.name);
		long first = (earlier != null) ? earlier : now;
		topic.firstRefusal = first;
		if (topic.state != State.RETRYING && !topic.head.isEmpty()) {
			// This message was already in flight when its topic was blocked.
			return true;
		}
		report(failure);
		topic.head = entry.key();
		topic.attempts++;
		if (topic.attempts >= ATTEMPTS && now - first >= GRACE.toNanos()) {
			return false;
		}
		topic.dueAt = now + Backoff.delay(FIRST_DELAY, 2, topic.attempts - 1, LONGEST_DELAY).toNanos();
		reschedule(topic.name);
		return true;
	}

	private void report(MqttPublishException failure) {
		this.degradations.begin(new Problem(ProblemKind.TOPICS_REFUSED, SUBJECT,
				"the durable messages of refused topics are delayed",
				"Other topics continue. If a topic is still refused after " + GRACE.toMinutes()
						+ " minutes, its messages become dead letters. Check the broker's log, and whether a node of "
						+ "its cluster is down.")
			.withDetail(RefusedMessages.withoutReasonString(failure))
			.withExceptionText(failure.getReasonString()));
	}

	void accepted(Outbox.Entry entry) {
		if (!this.remembered.isEmpty()) {
			this.remembered.remove(entry.topic());
		}
		Topic topic = find(entry.topic());
		if (topic != null) {
			topic.firstRefusal = null;
			if (isRetrying(entry)) {
				topic.state = State.RECOVERED;
			}
		}
	}

	void givenUp(Outbox.Entry entry, MqttPublishException failure) {
		Topic topic = find(entry.topic());
		if (topic != null && isRetrying(entry)) {
			boolean stillRefused = isUnspecific(failure) || failure.getKind() == MqttPublishException.Kind.EXPIRED;
			topic.state = stillRefused ? State.SETTLING : State.RECOVERED;
		}
	}

	/**
	 * Makes a message that was read from the outbox the head of its topic, if the topic
	 * is searching for its head.
	 */
	void offerHead(Outbox.Entry entry) {
		Topic topic = find(entry.topic());
		if (topic != null && topic.state == State.SEARCHING) {
			topic.attempts = attempts(entry);
			topic.head = entry.key();
			topic.state = State.WAITING;
			this.schedule.add(topic);
		}
	}

	/**
	 * Begins the retry that is most overdue, and returns its message. Returns
	 * {@code null} if no retry is due.
	 */
	Outbox.@Nullable Listed nextRetry() {
		Topic topic = this.schedule.peek();
		if (topic == null || topic.dueAt - this.clock.nanoTime() > 0) {
			return null;
		}
		this.schedule.remove();
		topic.state = State.RETRYING;
		return new Outbox.Listed(topic.head, topic.name);
	}

	/** Ends a topic's current retry, and schedules the same head for another retry. */
	void reschedule(String name) {
		Topic topic = find(name);
		if (topic != null && topic.state == State.RETRYING) {
			topic.state = State.WAITING;
			this.schedule.add(topic);
		}
	}

	/**
	 * Schedules again the retries that were under way when sending from the outbox was
	 * interrupted. Called when sending resumes.
	 */
	void rescheduleAll() {
		this.blocked.keySet().forEach(this::reschedule);
	}

	/**
	 * Called when a topic's head is missing from the outbox. Another sender may have sent
	 * it successfully, so the time of the first refusal is reset.
	 */
	void headVanished(String name) {
		Topic topic = find(name);
		if (topic != null) {
			topic.firstRefusal = null;
			topic.state = State.SETTLING;
		}
	}

	boolean has(State state) {
		return this.blocked.values().stream().anyMatch((topic) -> topic.state == state);
	}

	/**
	 * Unblocks the topics that have recovered or have no messages left. For blocked
	 * topics whose head is unknown, starts the search for the head. Call this only when
	 * reading restarts at the oldest message of the outbox. Otherwise a topic's later
	 * messages would overtake the messages that were skipped.
	 * @param inFlight the topics with sent messages whose result is not known yet
	 * @param searched whether the whole outbox has been read since the last call
	 */
	void reopen(Set<String> inFlight, boolean searched) {
		for (Topic topic : this.blocked.values()) {
			if (topic.state == State.RECOVERED || (topic.state == State.SEARCHING && searched)) {
				unblock(topic);
			}
			else if (topic.state == State.SETTLING && !inFlight.contains(topic.name)) {
				topic.state = State.SEARCHING;
			}
		}
		if (isEmpty()) {
			this.degradations.end(ProblemKind.TOPICS_REFUSED, SUBJECT);
		}
	}

	private void unblock(Topic topic) {
		this.blocked.remove(topic.name);
		if (topic.firstRefusal != null) {
			this.remembered.put(topic.name, topic.firstRefusal);
			if (this.remembered.size() > MAX_REMEMBERED) {
				this.remembered.remove(this.remembered.keySet().iterator().next());
			}
		}
	}

	/**
	 * Forgets all refusals. Called only while this instance is not sending from the
	 * outbox.
	 */
	void clear() {
		this.blocked.clear();
		this.schedule.clear();
		this.remembered.clear();
		this.degradations.end(ProblemKind.TOPICS_REFUSED, SUBJECT);
	}

	enum State {

		/**
		 * The head is unknown until the topic's messages in flight have their results.
		 */
		SETTLING,

		/** The next unexpired message that is read becomes the head. */
		SEARCHING,

		/** The head waits for its next attempt. */
		WAITING,

		/** The head is being read or sent. */
		RETRYING,

		/**
		 * The broker has stopped refusing the topic without a reason. The next call of
		 * {@code reopen} unblocks the topic.
		 */
		RECOVERED

	}

	private static final class Topic {

		private final String name;

		private volatile State state = State.SETTLING;

		private @Nullable Long firstRefusal;

		/** The key of the message whose attempts are counted. */
		private String head = "";

		private int attempts;

		private long dueAt;

		Topic(String name) {
			this.name = name;
		}

	}

}
