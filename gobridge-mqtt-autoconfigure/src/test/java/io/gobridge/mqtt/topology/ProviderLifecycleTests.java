package io.gobridge.mqtt.topology;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.flyway.autoconfigure.FlywayAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.liquibase.autoconfigure.LiquibaseAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests when an application calls its topology providers: at the start, periodically, and
 * after a restart.
 */
@Tag("slow")
class ProviderLifecycleTests extends ProviderFixture {

	@Test
	@Tag("smoke")
	void theStartAsksWithoutWaitingForTheAnswer() {
		this.answer = (topology) -> {
			this.gate.join();
			routes("a").provide(topology);
		};
		RunningTopology instance = start().reach(SessionState.ACTIVE);
		assertThat(instance.isReady()).isTrue();
		assertThat(instance.endpoint(Show.NEVER).at("/topology/answeredAt").isNull()).isTrue();
		this.gate.complete(null);
		await().until(() -> !connection().packets(PacketType.SUBSCRIBE).isEmpty());
		assertHandles("a/1");
	}

	@Test
	void leaderAndStandbyAskAtEachInterval() {
		RunningTopology leader = start("topology.refresh-interval=50ms").settled();
		RunningTopology standby = start("topology.refresh-interval=50ms").reach(SessionState.STANDBY);
		standby.awaitRoutes("a");
		this.answer = routes("a", "b");
		leader.awaitRoutes("a", "b");
		standby.awaitRoutes("a", "b");
	}

	@Test
	void aStoppedContextHasNoThreadAndARestartAsksAgain() {
		Set<Thread> before = threads("gobridge-mqtt-topology");
		RunningTopology instance = start().settled();
		instance.context().stop();
		await().until(() -> before.containsAll(threads("gobridge-mqtt-topology")));
		this.answer = routes("a", "b");
		instance.context().start();
		instance.awaitRoutes("a", "b");
		instance.settled();
		assertHandles("b/1");
	}

	@ParameterizedTest
	@CsvSource({ "flyway,false", "flyway,true", "liquibase,true", "script,true" })
	void theFirstCallFollowsTheMigrationsEvenIfBeansAreLazy(String tool, boolean lazy) throws Exception {
		Path script = Files.writeString(this.directory.resolve("V1__panel.sql"),
				"--liquibase formatted sql\n--changeset test:1\nCREATE TABLE PANEL (ID INT);");
		DataSource database = DatabaseKind.H2.createEmpty();
		CompletableFuture<Integer> tables = new CompletableFuture<>();
		this.answer = (topology) -> tables.complete(new JdbcTemplate(database).queryForObject(
				"SELECT COUNT(*) FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_NAME = 'PANEL'", Integer.class));
		start(application(switch (tool) {
			case "flyway" -> FlywayAutoConfiguration.class;
			case "liquibase" -> LiquibaseAutoConfiguration.class;
			default -> DataSourceInitializationAutoConfiguration.class;
		}).properties("spring.main.lazy-initialization=" + lazy)
			.bean(DataSource.class, database)
			.properties("spring.flyway.locations=filesystem:" + this.directory,
					"spring.liquibase.change-log=file:" + script, "spring.liquibase.analytics-enabled=false",
					"spring.sql.init.mode=always", "spring.sql.init.schema-locations=file:" + script));
		assertThat(tables.get()).isOne();
	}

	@Test
	void anApplicationWithoutAProviderGetsNoThread() {
		Set<Thread> before = threads("gobridge-mqtt-topology");
		RunningTopology instance = start(withoutProvider()).reach(SessionState.ACTIVE);
		assertThat(instance.refresh()).isCompleted();
		assertThat(threads("gobridge-mqtt-topology")).isSubsetOf(before);
		assertThat(instance.endpoint(Show.NEVER).path("topology").isNull()).isTrue();
	}

	@Test
	void aProviderWithoutRoutesKeepsTheJvmAlive() {
		Set<Thread> before = threads("gobridge-mqtt-keep-alive");
		this.answer = routes();
		start();
		assertThat(threads("gobridge-mqtt-keep-alive")).anyMatch((thread) -> !before.contains(thread));
	}

	@Test
	void keysOfRoutesCountAsUnusedOnlyAfterTheFirstAnswer(CapturedOutput output) {
		this.answer = (topology) -> {
			this.gate.join();
			routes("a").provide(topology);
		};
		RunningTopology instance = start("routes.a.qos=2", "routes.typo.qos=2");
		this.gate.complete(null);
		await().until(() -> output.getAll().contains("routes[typo] is for a route that does not exist"));
		assertThat(output).doesNotContain("routes[a] is for");
		assertThat(instance.parts().registry().find("a").definition().qos()).isEqualTo(2);
	}

	@Test
	void anIntervalOfZeroFailsTheStart() {
		assertThatThrownBy(() -> start("topology.refresh-interval=0s"))
			.hasStackTraceContaining("gobridge.mqtt.topology.refresh-interval");
	}

	@Test
	void theManagerFindsConfiguredSessionsByName() {
		RunningTopology instance = start("sessions.north.url=" + this.broker.url());
		MqttTopologyManager manager = instance.bean(MqttTopologyManager.class);
		assertThat(manager.session("default")).isSameAs(instance.context().getBean("mqttSession"));
		assertThat(manager.template("north")).isSameAs(instance.context().getBean("northMqttTemplate"));
		assertThatIllegalArgumentException().isThrownBy(() -> manager.session("south")).withMessageContaining("south");
	}

}
