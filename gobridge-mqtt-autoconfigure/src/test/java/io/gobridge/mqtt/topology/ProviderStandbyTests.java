package io.gobridge.mqtt.topology;

import java.sql.SQLException;
import java.util.UUID;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttIntegrationAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.integration.MqttRouteMessageProducer;
import io.gobridge.mqtt.integration.MqttSessionClientManager;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.endpoint.MessageProducerSupport;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests topology providers in an instance that stands by for a running one, with each
 * kind of election: the presets {@code resilient} and {@code replicated}, and an
 * exclusive session.
 */
@EnabledIfMosquitto
@Tag("slow")
@SuppressWarnings("removal")
class ProviderStandbyTests extends ProviderFixture {

	private static final String WARNING = "change only this instance";

	@AutoClose
	private final MosquittoBroker mosquitto = MosquittoBroker.run();

	private final DataSource database = DatabaseKind.H2.create();

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated", "exclusive" })
	void aStandbyIsReadyOnlyWithAnAnswerAndAsksAgainAtTheTakeover(String kind, CapturedOutput output) {
		RunningTopology leader = instance(kind).reach(SessionState.ACTIVE).settled();
		this.answer = ProviderStandbyTests::fail;
		RunningTopology standby = instance(kind).reach(SessionState.STANDBY);
		await().until(() -> !standby.isReady() && standby.health().toString().contains("SQLException"));
		assertThat(standby.health().toString()).startsWith("DEGRADED").contains("this instance is not ready");
		assertThat(output).contains("this instance is not ready");

		this.answer = routes("a");
		standby.refresh().join();
		await().until(() -> standby.isReady() && standby.health().toString().startsWith("UP"));

		this.answer = (topology) -> {
			this.gate.join();
			routes("a", "b").provide(topology);
		};
		leader.close();
		try (TestClient device = TestClient.connect(this.mosquitto.port())) {
			device.publish("a/1", 1, "1");
		}
		await().until(() -> this.handled.contains("a/1"));
		assertThat(standby.isReady()).isTrue();
		this.gate.complete(null);
		standby.awaitRoutes("a", "b");
		assertThat(output).doesNotContain(WARNING);
	}

	@Test
	void aSlowFirstAnswerMakesAStandbyReadyAndALaterFailureLeavesItSo() {
		instance("resilient").settled();
		this.answer = (topology) -> this.gate.join();
		RunningTopology standby = instance("resilient").reach(SessionState.STANDBY);
		await().until(() -> !standby.isReady());
		this.gate.complete(null);
		await().until(standby::isReady);
		this.answer = ProviderStandbyTests::fail;
		assertThatThrownBy(standby.refresh()::join).hasCauseInstanceOf(SQLException.class);
		assertThat(standby.bean(SessionEngines.class).isUnproven()).isFalse();
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated", "exclusive" })
	void anInstanceThatReplacesNoneIsReadyWithoutAnAnswer(String kind) {
		this.answer = ProviderStandbyTests::fail;
		await().until(instance(kind).reach(SessionState.DEGRADED)::isReady);
	}

	@ParameterizedTest
	@ValueSource(strings = { "replicated", "exclusive" })
	void theFirstLocalChangeOfAReplicaWarns(String kind, CapturedOutput output) {
		MqttRouteRegistry registry = instance(kind, Registering.class).bean(MqttRouteRegistry.class);
		assertThat(output).contains(WARNING, "MqttTopologyProvider");
		registry.unregister("local");
		assertThat(output).containsOnlyOnce(WARNING);
	}

	@Test
	void aLocalChangeWarnsInAProcessThatStandsByButNotInASingleOne(CapturedOutput output) {
		instance("resilient", Registering.class).settled().bean(MqttRouteRegistry.class).unregister("local");
		assertThat(output).doesNotContain(WARNING);
		instance("resilient", Registering.class);
		assertThat(output).containsOnlyOnce(WARNING);
	}

	@Test
	void adaptersOfSpringIntegrationDoNotWarn(CapturedOutput output) {
		RunningTopology instance = instance("replicated", Adapters.class).reach(SessionState.ACTIVE);
		await().until(() -> instance.routes().size() == 3);
		instance.close();
		assertThat(output).doesNotContain(WARNING);
	}

	private static void fail(MqttTopology topology) throws SQLException {
		throw new SQLException();
	}

	private RunningTopology instance(String kind, Class<?>... beans) {
		TestApplication application = application(beans).properties("gobridge.mqtt.url=" + this.mosquitto.url());
		if (kind.equals("resilient")) {
			return start(application);
		}
		application.sources(Jdbc.class).bean(DataSource.class, this.database);
		this.volume = UUID.randomUUID().toString();
		return start(application, kind.equals("replicated") ? "preset=replicated" : "session.mode=exclusive");
	}

	@ImportAutoConfiguration({ DataSourceTransactionManagerAutoConfiguration.class, MqttJdbcAutoConfiguration.class })
	static class Jdbc {

	}

	static class Registering {

		Registering(MqttRouteRegistry registry) {
			registry.register(MqttRouteDefinition.builder("local").topic("local").handler(MqttDelivery::topic).build());
		}

	}

	@EnableIntegration
	@ImportAutoConfiguration(MqttIntegrationAutoConfiguration.class)
	static class Adapters {

		@Bean
		MqttRouteMessageProducer ours() {
			MqttRouteMessageProducer adapter = new MqttRouteMessageProducer("ours");
			adapter.setOutputChannelName("nullChannel");
			return adapter;
		}

		@Bean
		@SuppressWarnings({ "deprecation", "removal" })
		MessageProducerSupport theirs(MqttSessionClientManager manager) {
			MessageProducerSupport adapter = new Mqttv5PahoMessageDrivenChannelAdapter(manager, "theirs");
			adapter.setOutputChannelName("nullChannel");
			return adapter;
		}

	}

}
