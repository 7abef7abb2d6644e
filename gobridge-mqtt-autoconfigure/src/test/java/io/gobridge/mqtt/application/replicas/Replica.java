package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;

import static org.awaitility.Awaitility.await;

/**
 * An application in this JVM, by default with {@code preset=replicated}. With that
 * preset, it must not need its store directory.
 */
final class Replica implements AutoCloseable {

	final DatabaseLink link;

	final Readings readings;

	final ConfigurableApplicationContext context;

	final MqttSession session;

	/**
	 * Starts the application.
	 * @param handled collects the handled readings, and may be shared by several replicas
	 * @param keys further properties, without the prefix {@code gobridge.mqtt.}
	 */
	Replica(String broker, DatabaseLink link, Path directory, List<String> handled, String... keys) {
		this.link = link;
		this.readings = new Readings(handled);
		this.context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.registerShutdownHook(false)
			.initializers((GenericApplicationContext beans) -> {
				beans.registerBean(DataSource.class, () -> link);
				beans.registerBean(Readings.class, () -> this.readings);
			})
			.properties("gobridge.mqtt.preset=replicated", "gobridge.mqtt.url=" + broker,
					"spring.application.name=fleet", "gobridge.mqtt.keep-jvm-alive=never")
			.run(Stream.concat(Stream.of("store.path=" + directory), Stream.of(keys))
				.map((key) -> "--gobridge.mqtt." + key)
				.toArray(String[]::new));
		this.session = this.context.getBean(MqttSession.class);
	}

	MqttTemplate template() {
		return this.context.getBean(MqttTemplate.class);
	}

	boolean isReady() {
		return this.context.getBean(ApplicationAvailability.class)
			.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
	}

	/**
	 * Waits until the application refuses traffic. Spring Boot reports it as ready first,
	 * and the correction may come later from another thread.
	 */
	void awaitUnready() {
		await().until(() -> !isReady());
	}

	Health health() {
		return new MqttSessionHealthIndicator(this.context.getBean(SessionEngines.class).parts().get(0),
				SessionClock.SYSTEM)
			.health();
	}

	List<Degradation.Reason> problems() {
		return this.session.snapshot().degradations().stream().map(Degradation::reason).toList();
	}

	Replica awaitLeading() {
		SessionAwait.awaitActive(this.session);
		return this;
	}

	Replica awaitStandby() {
		await().until(() -> this.session.state() == SessionState.STANDBY);
		return this;
	}

	@Override
	public void close() {
		this.context.close();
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
