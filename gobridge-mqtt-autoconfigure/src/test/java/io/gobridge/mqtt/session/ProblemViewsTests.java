package io.gobridge.mqtt.session;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

import io.gobridge.mqtt.runtime.SessionClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;

class ProblemViewsTests {

	private final Degradations session = new Degradations("s", SessionClock.SYSTEM);

	private final ProblemList list = this.session.list();

	static List<Views> views() throws IOException {
		return new ClassPathResource("problem-views.txt", ProblemViewsTests.class)
			.getContentAsString(StandardCharsets.UTF_8)
			.lines()
			.filter((line) -> !line.startsWith("#"))
			.map((line) -> Arrays.stream(line.split("\\|", -1)).map(String::strip).toList())
			.map((row) -> new Views(ProblemKind.valueOf(row.get(0)), row.get(1), row.get(2), row.get(3), row.get(4),
					row.get(5)))
			.toList();
	}

	@ParameterizedTest
	@MethodSource("views")
	void eachKindHasItsViews(Views row) throws IOException {
		List<Degradation> events = new ArrayList<>();
		this.session.listener((problem, over) -> events.add(problem));
		Problem problem = row.problem();
		this.session.begin(problem);

		assertThat(problem.show().reason()).hasToString(row.reason());
		assertThat(events).isEqualTo(this.session.current()).hasSize("STATE".equals(row.effect()) ? 1 : 0);
		assertThat("NONE".equals(row.effect()) ? this.list.warnings() : this.list.forOperator())
			.containsExactly(problem);
		assertThat(this.list.forOperator().size() + this.list.warnings().size()).isOne();
		assertThat(customerReads()).isEqualTo(row.customer());
		assertThat(views().stream()
			.filter((other) -> !OperatorView.of(List.of(other.problem(), problem)).contains(problem))
			.map((other) -> other.kind().name())
			.collect(Collectors.joining(" "))).isEqualTo(row.hiddenBy());
	}

	/**
	 * Each row has the reported problems, and those that are still shown. A problem is
	 * written as {@code KIND:subject:fault}.
	 */
	@ParameterizedTest
	@CsvSource(delimiter = '|',
			textBlock = """
					OUTAGE:a HOLD_LIMIT:a LEASE_LAPSED INBOX_FULL OUTBOX DEAD_LETTERS | LEASE_LAPSED
					INBOX_FILLING INBOX_FULL:full WINDOW_FULL | INBOX_FULL:full
					INBOX_FAILING:written:io INBOX_FAILING:read:io INBOX_FAILING:synced:full | INBOX_FAILING:written INBOX_FAILING:synced
					OUTAGE:a HOLD_LIMIT:a HOLD_LIMIT:b        | OUTAGE:a HOLD_LIMIT:b
					OUTAGE HOLD_LIMIT:a                       | OUTAGE
					STUCK_HANDLER:a ROUTE_LAG:a               | ROUTE_LAG:a STUCK_HANDLER:a
					""")
	void anOperatorSeesCausesWithoutTheirConsequences(String reported, String shown) {
		for (String text : reported.split(" ")) {
			String[] parts = (text + "::").split(":", -1);
			Problem problem = new Problem(ProblemKind.valueOf(parts[0]), parts[1], "", "");
			this.session.begin(parts[2].isEmpty() ? problem : problem.withFault(parts[2]));
		}
		assertThat(this.list.forOperator())
			.map((problem) -> problem.kind() + (problem.subject().isEmpty() ? "" : ":" + problem.subject()))
			.containsExactly(shown.split(" "));
	}

	@Test
	void aCustomerReadsTheDetailsThatAreDeclaredSafe() {
		this.session.customerView().enable();
		this.session.customerView().explain("0x87", "Refused.");
		this.session.begin(problem(ProblemKind.PUBLISH_CONNECTION, "").withDetail("0x87"));
		this.session.begin(problem(ProblemKind.ENTRY_REFUSED, "a").withCustomerDetail("invalid"));

		assertThat(customerReads()).isEqualTo("[] Refused; [a] summary: invalid, with the remedy");
	}

	@Test
	void onlyProblemsThatExplainADegradedStateArePolledForTheCustomer() {
		Problem waiting = problem(ProblemKind.MESSAGES_WAIT, "topic");
		Problem awaited = problem(ProblemKind.PROVIDER_AWAITED, "readiness");
		this.list.pollWhileDegraded((snapshot) -> List.of(waiting));
		this.list.poll(() -> List.of(awaited));

		assertThat(this.list.forOperator(snapshot(SessionState.DEGRADED))).containsExactly(waiting, awaited);
		assertThat(this.list.forOperator(snapshot(SessionState.ACTIVE))).containsExactly(awaited);
		assertThat(customerReads()).isEqualTo("[topic] summary: detail, with the remedy");
	}

	private String customerReads() {
		this.session.customerView().enable();
		return this.list.forCustomer((problems) -> snapshot(SessionState.DEGRADED))
			.degradations()
			.stream()
			.map((shown) -> "[" + shown.subject() + "] " + shown.problem()
					+ (shown.remedy().startsWith("Remedy.") ? ", with the remedy" : ""))
			.collect(Collectors.joining("; "));
	}

	private static Problem problem(ProblemKind kind, String subject) {
		return new Problem(kind, subject, "summary", "Remedy.").withDetail("detail").withExceptionText("secret");
	}

	private static SessionSnapshot snapshot(SessionState state) {
		return new SessionSnapshot("s", state, SessionMode.PERSISTENT, "client", "broker", Instant.EPOCH, 0, null, null,
				0, 0, 0, null, List.of(), null, List.of());
	}

	record Views(ProblemKind kind, String reason, String subject, String effect, String customer, String hiddenBy) {

		Problem problem() {
			return ProblemViewsTests.problem(this.kind, this.subject);
		}

	}

}
