package io.gobridge.mqtt.router.support;

import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.topic.TopicNames;

/**
 * A topic with deliveries that no running route takes.
 *
 * @param topic the topic name
 * @param deliveries how many wait
 * @param since when the oldest of them came
 * @param coveredBy the wanted filters that match the topic; if there are none, the
 * deliveries are dropped when the grace window ends
 */
public record WaitingTopic(String topic, int deliveries, Instant since, List<String> coveredBy) {

	/** Describes it as a problem of the session. */
	public Problem problem() {
		return new Problem(
				ProblemKind.MESSAGES_WAIT, this.topic, this.deliveries + " messages on "
						+ TopicNames.printable(this.topic) + " wait for a route, wanted by " + this.coveredBy,
				"Register or resume a route that takes them.")
			.since(this.since);
	}

	public WaitingTopic oneMore() {
		return new WaitingTopic(this.topic, this.deliveries + 1, this.since, this.coveredBy);
	}

}
