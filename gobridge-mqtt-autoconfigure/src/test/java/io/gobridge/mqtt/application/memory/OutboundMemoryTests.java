package io.gobridge.mqtt.application.memory;

import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Publishing in a process with a heap of 128 MB.
 */
@Timeout(300)
@Tag("slow")
class OutboundMemoryTests {

	@TempDir
	private Path store;

	@Test
	@EnabledIfMosquitto
	void embeddedOutboxLargerThanTheHeapDrains() {
		try (MosquittoBroker broker = MosquittoBroker.run()) {
			assertThat(run("backlog", broker.url(), "gobridge.mqtt.publish.outbox.store=embedded"))
				.isEqualTo("600 confirmed");
		}
	}

	@Test
	@EnabledIfMosquitto
	@EnabledIfPostgreSql
	void jdbcOutboxLargerThanTheHeapDrains() {
		try (MosquittoBroker broker = MosquittoBroker.run(); PostgreSql database = PostgreSql.shared()) {
			PGSimpleDataSource source = (PGSimpleDataSource) database.dataSource();
			assertThat(run("backlog", broker.url(), "gobridge.mqtt.publish.outbox.store=jdbc",
					"gobridge.mqtt.jdbc.initialize-schema=always", "spring.datasource.url=" + source.getUrl(),
					"spring.datasource.username=" + source.getUser(),
					"spring.datasource.password=" + source.getPassword()))
				.isEqualTo("600 confirmed");
		}
	}

	@Test
	void overflowPolicyAppliesWithoutAConnection() {
		try (ScriptedBroker broker = ScriptedBroker.silent()) {
			assertThat(run("overflow", broker.url(), "gobridge.mqtt.publish.on-overflow=reject"))
				.isEqualTo("1000 rejected or buffered");
		}
	}

	@Test
	void durablePublishesWaitForTheDisk() {
		try (ScriptedBroker broker = ScriptedBroker.silent()) {
			assertThat(run("burst", broker.url(), "gobridge.mqtt.publish.outbox.store=embedded"))
				.isEqualTo("1000 stored");
		}
	}

	@Test
	@EnabledIfMosquitto
	void openRequestsDoNotRetainTheirPayloads() {
		try (MosquittoBroker broker = MosquittoBroker.run()) {
			assertThat(run("requests", broker.url())).isEqualTo("600 open");
		}
	}

	private String run(String scenario, String url, String... properties) {
		boolean jdbc = List.of(properties).contains("gobridge.mqtt.publish.outbox.store=jdbc");
		Class<?> starter = jdbc ? TestApplication.StarterWithDatabase.class : TestApplication.Starter.class;
		try (ChildProcess process = TestApplication.of(starter, SmallHeapPublisher.class)
			.properties("spring.application.name=small-heap")
			.mqtt("auto-startup=false", "url=" + url, "store.path=" + this.store)
			.properties(properties)
			.fork(SmallHeap.jvm())) {
			return process.ask(scenario);
		}
	}

}
