package io.gobridge.mqtt.engine.election;

import java.util.Objects;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;

/**
 * A problem with reaching the broker, as found by an {@link ElectionDecision}. Supplies
 * the text and the remedy that operators see.
 */
enum ConnectionProblem {

	OTHER_BROKER(ProblemKind.OTHER_BROKER, ""),

	DOWN(ProblemKind.PUBLISH_CONNECTION, ""),

	REFUSED(ProblemKind.PUBLISH_CONNECTION, ""),

	UNREACHED(ProblemKind.PUBLISH_CONNECTION, "standby");

	private final ProblemKind kind;

	private final String subject;

	ConnectionProblem(ProblemKind kind, String subject) {
		this.kind = kind;
		this.subject = subject;
	}

	/**
	 * Reports this problem, or updates its report.
	 * @param provided whether the session comes from a provider
	 */
	void begin(Degradations problems, ElectionFacts facts, boolean provided) {
		Problem problem = new Problem(this.kind, this.subject, summary(facts, provided),
				remedy(facts, problems.keys().own()));
		if (this == DOWN || this == REFUSED) {
			problem.withDetail(facts.failure());
		}
		if (this == REFUSED && facts.has(ElectionFlag.TLS_FAILED)) {
			problem.withRunbook(Runbook.TLS);
		}
		problems.begin(problem);
	}

	void end(Degradations problems) {
		problems.end(this.kind, this.subject);
	}

	private String summary(ElectionFacts facts, boolean provided) {
		return switch (this) {
			case OTHER_BROKER -> {
				BrokerRow leader = Objects.requireNonNull(facts.lease().brokerRow());
				yield "this replica is set up for " + facts.lease().broker() + ", but the leader " + leader.holder()
						+ " uses " + leader.broker() + ", so nobody receives the messages of this replica's broker";
			}
			case DOWN -> "the connection for publishing is down, so publishes wait";
			case REFUSED -> provided ? "new connections to the broker fail"
					: "the broker refuses the connection for publishing, so "
							+ "a new instance is not ready, and a replica does not stay the leader";
			case UNREACHED -> "the broker has never accepted this replica"
					+ (provided ? "" : ", so it is not ready, and replaces no leader");
		};
	}

	/**
	 * Returns the advice for operators.
	 * @param prefix the prefix of the session's configuration properties
	 */
	private String remedy(ElectionFacts facts, String prefix) {
		String disable = "set " + prefix + "publish.own-connection=false.";
		boolean turnedAway = facts.has(ElectionFlag.PROBE_TURNED_AWAY);
		return switch (this) {
			case OTHER_BROKER ->
				"It takes over what waits when that leader stops, so finish the move, or stop this replica.";
			case DOWN -> turnedAway ? "If the broker allows each user only one session or identifier, " + disable
					: "It connects again by itself.";
			case REFUSED -> facts.has(ElectionFlag.TLS_FAILED)
					? "Check the port and the certificates. A load balancer whose broker is away ends the handshake too."
					: "Correct the credentials. If the broker allows them only one client identifier, " + disable;
			case UNREACHED -> turnedAway ? "The broker turns it away: check the credentials and the broker's log."
					: "Check " + prefix + "url and the network, or wait for the broker.";
		};
	}

}
