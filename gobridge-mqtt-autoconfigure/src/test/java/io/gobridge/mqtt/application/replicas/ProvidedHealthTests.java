package io.gobridge.mqtt.application.replicas;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.actuate.ApplicationParts;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.actuate.ReconcileJournal;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.runtime.MutableSessionSet;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.topology.TopologyStatus;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests what health, the endpoint and the log say about sessions from a topology
 * provider, and about an application without any session.
 */
@EnabledIfMosquitto
@Tag("slow")
class ProvidedHealthTests extends OperatedSitesFixture {

	private static final String APPLICATION = "health/mqtt/@application";

	private static String status(OperatedReplica instance, String path) {
		return instance.viewer.get(path).expect(200).path("status").asString();
	}

	@Test
	void aProvidedSessionAppearsAndLeavesAgain() {
		OperatedReplica instance = start(RESILIENT);
		add(instance, SessionState.ACTIVE, "north");
		assertThat(status(instance, "health/mqtt/north")).isEqualTo("UP");
		await().until(() -> instance.viewer.get("mqtt/north").json().at("/reconcile/lastRun").isString());
		instance.viewer.get("mqtt/north/routes/north/recent").expect(200);

		remove(instance, "north");

		instance.viewer.get("health/mqtt/north").expect(404);
		instance.viewer.get("mqtt/north").expect(404);
		assertThat(instance.bean(ReconcileJournal.class)).extracting("entries").isEqualTo(Map.of());
		assertThat(status(instance, "health/mqtt")).isEqualTo("UP");
		assertThat(instance.viewer.get("mqtt?view=leader").expect(200).path("sessions")).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "spring.main.web-application-type=servlet,DEGRADED",
			"spring.main.web-application-type=reactive,DEGRADED",
			"'management.endpoint.health.status.order=down,out-of-service,up',UP", "own-aggregator,UP" })
	void brokersThatAreDownOrRefuseOnlyDegradeTheApplication(String setting, String overall, CapturedOutput log) {
		MosquittoBroker strict = open(MosquittoBroker.builder().user("other", "other").start());
		OperatedReplica instance = start(RESILIENT, setting, "spring.main.sources=" + OwnAggregator.class.getName(),
				"management.endpoint.health.group.brokers.include=mqtt",
				"management.endpoint.health.group.brokers.status.order=down,degraded,up");
		sites(instance).urls.put("down", "ws://127.0.0.1:" + Ports.free() + "/mqtt?token=s3cret");
		sites(instance).urls.put("refusing", strict.url());
		add(instance, SessionState.ACTIVE, "lost");
		this.broker.stop();

		for (String site : List.of("lost", "down", "refusing")) {
			await().until(() -> instance.viewer.get("health/mqtt/" + site).text(),
					(health) -> health.contains("CONNECTING") && health.contains("lastError"));
			assertThat(status(instance, "health/mqtt/" + site)).isEqualTo("DEGRADED");
		}
		assertThat(status(instance, "health")).isEqualTo(overall);
		assertThat(status(instance, "health/brokers")).isEqualTo("DEGRADED");
		assertThat(status(instance, "health/readiness")).isEqualTo("UP");
		assertThat(instance.operator.get("health").text() + instance.operator.get("mqtt?view=leader").expect(200) + log)
			.doesNotContain("s3cret");
	}

	@Test
	void aRefusedEntryDegradesNoOtherSession(CapturedOutput log) {
		OperatedReplica instance = start(RESILIENT, "gobridge.mqtt.sessions.own.url=" + this.broker.url());
		add(instance, SessionState.ACTIVE, "north", "edited");
		String unfit = "mqtt://user:s3cret@127.0.0.1:" + this.broker.port();
		sites(instance).filters.put("typo", "a/#/b");
		sites(instance).urls
			.putAll(Map.of("edited", unfit, "new", unfit.replace("@", "?!@"), "own", this.broker.url()));
		add(instance, SessionState.DEGRADED, "typo");

		assertThat(status(instance, "health/mqtt/north")).isEqualTo("UP");
		assertThat(subjects(instance, "/sessions/own")).isEmpty();
		assertThat(subjects(instance, "/sessions/typo")).containsExactly("route 'typo'");
		assertThat(subjects(instance, "/sessions/edited")).containsExactly("session 'edited'");
		assertThat(subjects(instance, "/application")).containsExactly("session 'new'", "session 'own'");
		assertThat(instance.viewer.get(APPLICATION).text()).contains("DEGRADED", "session 'new' is refused");
		assertThat(instance.operator.get("health").text() + instance.operator.get("mqtt").text() + log)
			.doesNotContain("s3cret");
		assertThat(log).contains("The application is degraded: the provided session 'new' is refused");

		sites(instance).urls.remove("own");
		add(instance, SessionState.ACTIVE, "new", "edited");
		assertThat(status(instance, APPLICATION)).isEqualTo("UP");
	}

	private static List<String> subjects(OperatedReplica instance, String owner) {
		return instance.viewer.get("mqtt").json().at(owner + "/degraded").findValuesAsString("subject");
	}

	@Test
	void anInstanceWithoutSessionsSaysThatItsProviderFailsAndItIsNotReady(CapturedOutput log) {
		OperatedReplica instance = start("failing");
		refresh(instance);

		instance.viewer.get("health/readiness").expect(503);
		for (String path : List.of("health/mqtt", "mqtt?view=leader")) {
			assertThat(instance.viewer.get(path).expect(200).toString()).contains("SQLException", "is not ready")
				.doesNotContain("s3cret");
		}
		assertThat(instance.operator.get("mqtt").text()).contains("s3cret");
		assertThat(log).contains("The application is degraded", "this instance is not ready");
		assertThat(instance.bean(MeterRegistry.class)
			.get("gobridge.mqtt.session.degradations")
			.tags("session", "@application", "reason", "topology-provider")
			.gauge()
			.value()).isEqualTo(2);

		sites(instance).failing = false;
		refresh(instance);
		assertThat(status(instance, "health/mqtt")).isEqualTo("UP");
	}

	@Test
	void anApplicationWithoutSessionsReportsAFailedTakeover() {
		SessionSet<MqttSessionParts> none = new MutableSessionSet<>();
		ApplicationParts application = new ApplicationParts(none, () -> false, () -> true, SessionClock.SYSTEM);

		application.show(new TopologyStatus(Instant.EPOCH, null, List.of()));

		assertThat(application.degradations().has(ProblemKind.TAKEOVER_FAILED, "")).isTrue();
	}

	@ConditionalOnProperty("own-aggregator")
	static class OwnAggregator {

		@Bean
		StatusAggregator aggregator() {
			return StatusAggregator.getDefault();
		}

	}

}
