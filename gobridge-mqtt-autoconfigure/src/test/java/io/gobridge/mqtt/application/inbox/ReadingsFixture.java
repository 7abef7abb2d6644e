package io.gobridge.mqtt.application.inbox;

import java.nio.file.Path;
import java.util.UUID;

import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.PostgreSql;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Base class that provides a table of readings in PostgreSQL, and a broker with default
 * limits for each {@link BrokerKind} of the subclass. Each test has a random
 * {@code site}, which keeps its topics, rows and client identifier apart.
 */
abstract class ReadingsFixture {

	static PostgreSql database;

	static TestBroker broker;

	@Parameter
	BrokerKind kind;

	@TempDir
	Path store;

	final String site = UUID.randomUUID().toString();

	final JdbcTemplate sql = new JdbcTemplate(database.dataSource());

	@BeforeAll
	static void startDatabase() {
		database = PostgreSql.start();
		new JdbcTemplate(database.dataSource())
			.execute("create table reading (arrival serial, site text, device int, number int)");
	}

	@BeforeParameterizedClassInvocation
	static void startBroker(BrokerKind kind) {
		assumeTrue(kind.available(), kind::skipReason);
		broker = (kind == BrokerKind.HIVEMQ) ? HiveMqBroker.builder().inMemory().start() : MosquittoBroker.run();
	}

	@AfterParameterizedClassInvocation
	static void stopBroker() {
		if (broker != null) {
			broker.close();
			broker = null;
		}
	}

	@AfterAll
	static void stopDatabase() {
		database.close();
	}

	ApplicationContextRunner connectedTo(String url) {
		return TestApplication.runner()
			.withPropertyValues("site=" + this.site, "gobridge.mqtt.url=" + url, "gobridge.mqtt.client-id=" + this.site,
					"gobridge.mqtt.store.path=" + this.store,
					"gobridge.mqtt.session.protocol=" + ((this.kind.protocolVersion() == 5) ? "5" : "3.1.1"));
	}

}
