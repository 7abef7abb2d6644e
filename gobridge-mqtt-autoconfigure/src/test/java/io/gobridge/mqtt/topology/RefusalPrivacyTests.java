package io.gobridge.mqtt.topology;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.CannotGetJdbcConnectionException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIllegalArgumentException;

/** Tests what a customer and an operator each learn about a refused entry. */
@Tag("slow")
class RefusalPrivacyTests extends SiteFixture {

	private static String reason(RunningTopology instance, String session) {
		instance.refresh().join();
		return catchIllegalArgumentException(() -> manager(instance).session(session)).getMessage();
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void onlyOperatorsLearnWhichSessionARefusedOneClashesWith(String preset, CapturedOutput log) {
		site("acme", this.broker.url(), "client-id", "same");
		RunningTopology instance = subscribed(start(with(preset)), "acme");
		site("new", this.broker.url(), "client-id", "same");
		site("ACME", this.broker.url());

		assertThat(reason(instance, "new")).contains("same client-id").doesNotContain("acme");
		assertThat(reason(instance, "ACME")).contains("only in case").doesNotContain("acme");
		assertThat(log).contains("'acme' has the same client-id");
	}

	@Test
	void aCustomerLearnsWhichKeyIsInvalidButNotWhatTheApplicationThrew(CapturedOutput log) {
		this.answer = (topology) -> {
			topology.session("typo", (keys) -> keys.put("session.keep-alive", "soon"));
			topology.session("unlucky", (keys) -> {
				throw new CannotGetJdbcConnectionException("orders_db is down");
			});
		};
		RunningTopology instance = start();

		assertThat(reason(instance, "typo")).contains("session.keep-alive cannot be read");
		assertThat(reason(instance, "unlucky")).contains("operator").doesNotContain("Jdbc", "orders_db");
		assertThat(log).contains("orders_db is down");
	}

}
