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

import org.springframework.dao.DataAccessException;

/**
 * Sends an operator's HTTP requests during a chaos round, and records whether each was
 * confirmed. Thread-safe.
 * <p>
 * The ledger is a session's stored list of subscriptions. If it is missing, an operator
 * supplies the topic filters as a baseline.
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

	/**
	 * Posts a ledger baseline for the provided session ({@link Guest}), if the ledger has
	 * no record of that session. Without a baseline, the session would stay suspended.
	 */
	void offerBaseline(Cluster cluster) {
		try {
			if (!cluster.inbox.hasLedgerOfGuest()) {
				cluster.serving().forEach(this::offerBaseline);
			}
		}
		catch (DataAccessException | UncheckedIOException ex) {
			// The database is down, or the replica has ended. The caller tries again
			// later.
		}
	}

	/**
	 * Posts every filter that the provided session may have had. Only a suspended session
	 * accepts a baseline.
	 */
	private void offerBaseline(ReplicaProcess through) {
		long now = System.currentTimeMillis();
		if (through.operator()
			.post("mqtt/guest/ledger/baseline", "{'filters': ['in/guest/+', 'in/guest/#', 'spare/guest']}")
			.status() == 202) {
			this.sent.add(new Request("baseline", Guest.NAME, 0, new Span(now, System.currentTimeMillis()), true));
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
