package io.gobridge.mqtt.chaos.replicated;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.application.replicas.Operator;
import io.gobridge.mqtt.chaos.replicated.History.Request;
import io.gobridge.mqtt.chaos.replicated.History.Span;

/**
 * Sends an operator's HTTP requests during a chaos round, and records whether each was
 * confirmed. Thread-safe.
 */
final class Requests {

	final List<Request> sent = new CopyOnWriteArrayList<>();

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
		boolean confirmed;
		try {
			confirmed = through.operator().post(path, body).status() == 200;
		}
		catch (UncheckedIOException ex) {
			// The replica has ended.
			confirmed = false;
		}
		this.sent.add(new Request(action, subject, number, new Span(sentAt, System.currentTimeMillis()), confirmed));
		return confirmed;
	}

}
