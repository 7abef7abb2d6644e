package io.gobridge.mqtt.application.replicas;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

/**
 * What all processes of a {@link BusyService} did during a few seconds, and what they
 * held at the end.
 *
 * @param rate the readings a second
 * @param readings the readings that the devices sent
 * @param backlog the readings since the start that have no row, or the size of the
 * inboxes if that is greater
 * @param outbox the rows of the outbox
 * @param requests the statements of each request to the database
 * @param threads the names of the threads
 * @param problems the reasons of the sessions' problems
 */
record Load(int rate, int readings, int backlog, int outbox, int failedPages, int databaseConnections,
		long brokerConnections, List<String> requests, List<String> threads, List<String> problems) {

	void assertKeepsUp() {
		assertSoftly((softly) -> {
			softly.assertThat(this.backlog).as("the backlog").isLessThan(this.rate / 2);
			softly.assertThat(this.outbox).as("the outbox").isLessThan(this.rate / 2);
			softly.assertThat(this.failedPages).as("failed pages").isZero();
			softly.assertThat(logins()).as("new connections to the database").isZero();
			softly.assertThat(counted(this.problems)).as("problems").isEmpty();
		});
	}

	void assertNeedsNoMoreThan(Load before) {
		assertSoftly((softly) -> {
			softly.assertThat(this.databaseConnections)
				.as("connections to the database")
				.isLessThanOrEqualTo(before.databaseConnections);
			softly.assertThat(this.brokerConnections)
				.as("connections to the broker")
				.isEqualTo(before.brokerConnections);
			// The pools of threads follow the random overlaps of their tasks.
			softly.assertThat(this.threads.size())
				.as("threads, now %s and before %s", counted(this.threads), counted(before.threads))
				.isLessThanOrEqualTo(before.threads.size() * 11 / 10);
			// Allows for the timing of polls, but not for a further request per reading.
			softly.assertThat(requestsPerReading())
				.as("requests, now %s and before %s", counted(this.requests), counted(before.requests))
				.isLessThan(before.requestsPerReading() + 0.5);
		});
	}

	private long logins() {
		return this.requests.stream().filter(PostgreSqlTap.LOGIN::equals).count();
	}

	double requestsPerReading() {
		return (double) this.requests.size() / this.readings;
	}

	private static Map<String, Long> counted(List<String> texts) {
		return texts.stream()
			.map((text) -> text.substring(0, Math.min(text.length(), 60)).replaceAll("\\d+", "#"))
			.collect(Collectors.groupingBy((text) -> text, TreeMap::new, Collectors.counting()));
	}

	@Override
	public String toString() {
		return String.format(Locale.ROOT,
				"backlog=%d outbox=%d failed pages=%d database connections=%d (%d new) broker connections=%d "
						+ "threads=%d requests per reading=%.1f problems=%s",
				this.backlog, this.outbox, this.failedPages, this.databaseConnections, logins(), this.brokerConnections,
				this.threads.size(), requestsPerReading(), counted(this.problems));
	}

}
