package io.gobridge.mqtt.chaos.replicated;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.gobridge.mqtt.application.replicas.Operator;
import io.gobridge.mqtt.chaos.replicated.History.Replay;
import io.gobridge.mqtt.chaos.replicated.History.Request;
import io.gobridge.mqtt.chaos.replicated.History.Span;

/**
 * Sends an operator's HTTP requests during a chaos round, and records whether each was
 * confirmed. Thread-safe.
 */
final class Requests {

	final List<Request> sent = new CopyOnWriteArrayList<>();

	final List<Replay> replays = new CopyOnWriteArrayList<>();

	final List<Repair> repairs = new CopyOnWriteArrayList<>();

	/** How many repairs have ended before their deletion. */
	final AtomicInteger refusedRepairs = new AtomicInteger();

	final List<Erasure> erasures = new CopyOnWriteArrayList<>();

	private final Set<Integer> redriven = ConcurrentHashMap.newKeySet();

	/** Pauses or resumes a route, and returns whether the request was confirmed. */
	boolean change(ReplicaProcess through, String route, String action) {
		return post(through, action, route, 0, "mqtt/" + route + "/routes/" + route + "/" + action,
				action.equals("pause") ? "{'persist': true}" : "{}");
	}

	/**
	 * Corrects and redrives the oldest dead letter that has not been redriven yet.
	 * @return whether there was such a dead letter
	 */
	boolean redrive(ReplicaProcess through, Map<String, Integer> deadLetters) {
		for (Map.Entry<String, Integer> letter : deadLetters.entrySet()) {
			if (this.redriven.add(letter.getValue())) {
				post(through, "redrive", letter.getKey(), letter.getValue(),
						"mqttdeadletters/" + letter.getKey() + "/redrive", "{'payload': '" + -letter.getValue() + "'}");
				return true;
			}
		}
		return false;
	}

	/**
	 * Redrives the newest dead letter that has not been redriven yet, as it is. A replay
	 * can find only such a message, since a correction changes the payload.
	 * @param replicas are told to accept the message
	 */
	void redriveUnchanged(ReplicaProcess through, Map<String, Integer> deadLetters, List<ReplicaProcess> replicas) {
		for (Map.Entry<String, Integer> letter : List.copyOf(deadLetters.entrySet()).reversed()) {
			if (this.redriven.add(letter.getValue())) {
				replicas.forEach((replica) -> replica.order("mend " + letter.getValue()));
				post(through, "redrive", letter.getKey(), letter.getValue(),
						"mqttdeadletters/" + letter.getKey() + "/redrive", "{}");
				return;
			}
		}
	}

	/** Erases the messages of a topic up to a time, and returns the last answer. */
	String erase(ReplicaProcess through, String route, String topic, long until) {
		String path = "mqtt/" + route + "/routes/" + route + "/discard";
		String fields = "'topicFilter': '" + topic + "', 'olderThan': '" + Instant.ofEpochMilli(until) + "'";
		Operator.Answer count = answer(through, path, "{" + fields + "}");
		if (count == null || count.status() != 400) {
			return describe(count);
		}
		long sentAt = System.currentTimeMillis();
		Operator.Answer answer = answer(through, path, confirmation(fields, count));
		if (answer == null || answer.status() / 100 != 4) {
			this.erasures.add(new Erasure(topic, until, new Span(sentAt, System.currentTimeMillis()),
					answer != null && answer.status() == 202));
		}
		return describe(answer);
	}

	/** The first request for a replay, or {@code null} if it has brought no token. */
	Count count(ReplicaProcess through, String route, long from, long until, String topic, Consumer<String> log) {
		String fields = "'from': '" + Instant.ofEpochMilli(from) + "'"
				+ ((until != Long.MAX_VALUE) ? ", 'until': '" + Instant.ofEpochMilli(until) + "'" : "")
				+ ((topic != null) ? ", 'topicFilter': '" + topic + "'" : "");
		Operator.Answer count = answer(through, replayPath(route), "{" + fields + "}");
		log.accept("count " + route + ": " + describe(count));
		return (count == null || count.status() != 400) ? null : new Count(route, from, until, topic,
				count.json().required("complete").asBoolean(), confirmation(fields, count));
	}

	/** Confirms a count, and returns the replay if it was accepted. */
	Replay confirm(ReplicaProcess through, Count count, Consumer<String> log) {
		long sentAt = System.currentTimeMillis();
		Operator.Answer answer = answer(through, replayPath(count.route()), count.confirmation());
		Replay replay = new Replay(count.route(), count.from(), count.until(), count.topic(),
				new Span(sentAt, System.currentTimeMillis()), answer != null && answer.status() == 202);
		if (answer == null || answer.status() / 100 != 4) {
			this.replays.add(replay);
		}
		log.accept("replay " + count.route() + ": " + describe(answer));
		return replay.confirmed() ? replay : null;
	}

	boolean hasDeletedRows() {
		return this.repairs.stream().anyMatch((repair) -> !repair.deleted().isEmpty());
	}

	private static String replayPath(String route) {
		return "mqtt/" + route + "/routes/" + route + "/replay";
	}

	private static String confirmation(String fields, Operator.Answer count) {
		return "{" + fields + ", 'confirm': '" + count.json().required("confirm").asString() + "'}";
	}

	private static String describe(Operator.Answer answer) {
		return (answer != null) ? answer.status() + " " + answer.text() : "no answer";
	}

	/**
	 * If a route is still paused after its scheduled pauses, records that and resumes it.
	 */
	void resumeIfPaused(ReplicaProcess through, String route) {
		long now = System.currentTimeMillis();
		Operator.Answer view = through.operator().get("mqtt/" + route + "?view=leader");
		if (view.status() == 200 && view.json().at("/routes/0/state").asString("").equals("PAUSED")) {
			this.sent.add(new Request("paused", route, 0, new Span(now, now), true));
			change(through, route, "resume");
		}
	}

	private boolean post(ReplicaProcess through, String action, String subject, int number, String path, String body) {
		long sentAt = System.currentTimeMillis();
		Operator.Answer answer = answer(through, path, body);
		boolean confirmed = answer != null && answer.status() == 200;
		this.sent.add(new Request(action, subject, number, new Span(sentAt, System.currentTimeMillis()), confirmed));
		return confirmed;
	}

	/** Returns {@code null} if the replica has ended. */
	private static Operator.Answer answer(ReplicaProcess through, String path, String body) {
		try {
			return through.operator().post(path, body);
		}
		catch (UncheckedIOException ex) {
			return null;
		}
	}

	/**
	 * The answer to the first request for a replay.
	 *
	 * @param confirmation the body of the second request
	 */
	record Count(String route, long from, long until, String topic, boolean complete, String confirmation) {
	}

}
