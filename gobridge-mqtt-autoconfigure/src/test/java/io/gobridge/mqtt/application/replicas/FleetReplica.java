package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.context.annotation.Configuration;

import static org.awaitility.Awaitility.await;

/**
 * An application in this JVM, by default with {@code preset=replicated}. With that
 * preset, it must not need its store directory.
 */
final class FleetReplica extends RunningApplication {

	final DatabaseLink link;

	final Readings readings;

	/** The default session, which can still be read after a stop. */
	final MqttSession session;

	/**
	 * Starts the application.
	 * @param handled collects the handled readings, and may be shared by several replicas
	 * @param keys further properties, without the prefix {@code gobridge.mqtt.}
	 */
	FleetReplica(String broker, DatabaseLink link, Path directory, List<String> handled, String... keys) {
		super(describe(handled).bean(DataSource.class, link)
			.mqtt("url=" + broker, "store.path=" + directory)
			.mqtt(keys)
			.start()
			.context());
		this.link = link;
		this.readings = bean(Readings.class);
		this.session = bean(MqttSession.class);
	}

	static TestApplication describe(List<String> handled) {
		return TestApplication.of(Application.class)
			.bean(Readings.class, new Readings(handled))
			.properties("spring.application.name=fleet")
			.mqtt("preset=replicated", "keep-jvm-alive=never");
	}

	/**
	 * Waits until the application refuses traffic. Spring Boot reports it as ready first,
	 * and the correction may come later from another thread.
	 */
	void awaitUnready() {
		await().until(() -> !isReady());
	}

	FleetReplica awaitLeading() {
		SessionAwait.awaitActive(this.session);
		return this;
	}

	FleetReplica awaitStandby() {
		await().until(() -> this.session.state() == SessionState.STANDBY);
		return this;
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ ApplicationAvailabilityAutoConfiguration.class,
			DataSourceTransactionManagerAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
			GoBridgeMqttAutoConfiguration.class })
	static class Application {

	}

	static class Readings {

		final AtomicInteger calls = new AtomicInteger();

		/** If set, each call of the handler waits for this future and then fails. */
		volatile CompletableFuture<Void> failsAfter;

		private final List<String> handled;

		Readings(List<String> handled) {
			this.handled = handled;
		}

		@MqttRoute(id = "readings", topic = "readings/+")
		void store(String reading) {
			this.calls.incrementAndGet();
			if (this.failsAfter != null) {
				this.failsAfter.join();
			}
			if (reading.equals("bad") || this.failsAfter != null) {
				throw new IllegalArgumentException();
			}
			this.handled.add(reading);
		}

		@MqttRoute(id = "echo", topic = "echo")
		String echo(String request) {
			return request + "!";
		}

	}

}
