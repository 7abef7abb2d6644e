package io.gobridge.mqtt.chaos.replicated;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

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
	 * Counts the messages of a replay and confirms it, and returns the last answer.
	 * @see Replay
	 */
	String replay(ReplicaProcess through, String route, long from, long until, String topic) {
		String path = "mqtt/" + route + "/routes/" + route + "/replay";
		String fields = "'from': '" + Instant.ofEpochMilli(from) + "'"
				+ ((until != Long.MAX_VALUE) ? ", 'until': '" + Instant.ofEpochMilli(until) + "'" : "")
				+ ((topic != null) ? ", 'topicFilter': '" + topic + "'" : "");
		Operator.Answer count = answer(through, path, "{" + fields + "}");
		if (count == null || count.status() != 400) {
			return describe(count);
		}
		String token = count.json().required("confirm").asString();
		long sentAt = System.currentTimeMillis();
		Operator.Answer answer = answer(through, path, "{" + fields + ", 'confirm': '" + token + "'}");
		if (answer == null || answer.status() / 100 != 4) {
			this.replays.add(new Replay(route, from, until, topic, new Span(sentAt, System.currentTimeMillis()),
					answer != null && answer.status() == 202));
		}
		return describe(answer);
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

}
