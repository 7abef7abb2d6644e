package io.gobridge.mqtt.engine.election;

import java.util.Objects;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.session.Degradation.Reason;

/**
 * A problem with reaching the broker that an {@link ElectionDecision} finds, with the
 * text and the remedy that operators see.
 */
enum ConnectionProblem {

	OTHER_BROKER(Reason.OTHER_BROKER, ""),

	DOWN(Reason.PUBLISH_CONNECTION, ""),

	REFUSED(Reason.PUBLISH_CONNECTION, ""),

	UNREACHED(Reason.PUBLISH_CONNECTION, "standby");

	private final Reason reason;

	private final String subject;

	ConnectionProblem(Reason reason, String subject) {
		this.reason = reason;
		this.subject = subject;
	}

	Reason reason() {
		return this.reason;
	}

	String subject() {
		return this.subject;
	}

	String text(ElectionFacts facts, boolean provided) {
		return switch (this) {
			case OTHER_BROKER -> {
				BrokerRow leader = Objects.requireNonNull(facts.lease().brokerRow());
				yield "this replica is set up for " + facts.lease().broker() + ", but the leader " + leader.holder()
						+ " uses " + leader.broker() + ", so nobody receives the messages of this replica's broker";
			}
			case DOWN -> "the connection for publishing is down, so publishes wait: " + facts.failure();
			case REFUSED -> (provided ? "new connections to the broker fail: "
					: "the broker refuses the connection for publishing, so "
							+ "a new instance is not ready, and a replica does not stay the leader: ")
					+ facts.failure();
			case UNREACHED -> "the broker has never accepted this replica"
					+ (provided ? "" : ", so it is not ready, and replaces no leader");
		};
	}

	/**
	 * Returns the advice for operators.
	 * @param prefix the prefix of the session's configuration properties
	 */
	String remedy(ElectionFacts facts, String prefix) {
		String disable = "set " + prefix + "publish.own-connection=false. ";
		boolean turnedAway = facts.has(ElectionFlag.PROBE_TURNED_AWAY);
		return switch (this) {
			case OTHER_BROKER -> "Unless the application is moving to another broker, give the replicas of each "
					+ "broker a " + prefix + "client-id of their own. If both addresses are one broker, give all "
					+ "replicas the same cluster-id. " + Runbook.OTHER_BROKER;
			case DOWN -> (turnedAway ? "If the broker allows each user only one session or identifier, " + disable
					: "It connects again by itself. ") + Runbook.PUBLISH_CONNECTION;
			case REFUSED -> facts.has(ElectionFlag.TLS_FAILED)
					? "Check the port and the certificates. A load balancer whose broker is away ends the handshake "
							+ "too. " + Runbook.TLS
					: "Correct the credentials. If the broker allows them only one client identifier, " + disable
							+ Runbook.PUBLISH_CONNECTION;
			case UNREACHED -> (turnedAway ? "The broker turns it away: check the credentials and the broker's log. "
					: "Check " + prefix + "url and the network, or wait for the broker. ") + Runbook.PUBLISH_CONNECTION;
		};
	}

}
