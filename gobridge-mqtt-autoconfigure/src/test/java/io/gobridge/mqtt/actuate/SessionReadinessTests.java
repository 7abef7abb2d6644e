package io.gobridge.mqtt.actuate;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The readiness of an application whose session cannot go on.
 */
@Timeout(300)
class SessionReadinessTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path folder;

	private ConfigurableApplicationContext run(String url, SessionState awaited) {
		return TestApplication.of(Application.class)
			.properties("gobridge.mqtt.client-id=readiness", "gobridge.mqtt.url=" + url, "awaited=" + awaited,
					"gobridge.mqtt.store.path=" + this.folder.resolve("store"))
			.start()
			.context();
	}

	private static ReadinessState readiness(ConfigurableApplicationContext context) {
		return context.getBean(ApplicationAvailability.class).getReadinessState();
	}

	@Test
	void aMigrationRefusesTrafficUntilItIsDecided() {
		try (ScriptedBroker broker = ScriptedBroker.run()) {
			broker.respondWith(Responder.connack(Packets.connack().sessionPresent().build()));
			try (ConfigurableApplicationContext context = run(broker.url(), SessionState.MIGRATION_REQUIRED)) {
				// Though the application said that it is ready; by the thread that looks
				// just then.
				await().until(() -> readiness(context) == ReadinessState.REFUSING_TRAFFIC);
				broker.autoRespond();
				context.getBean(MqttSession.class).reconnect();
				await().until(() -> readiness(context) == ReadinessState.ACCEPTING_TRAFFIC);
				assertThat(context.getBean(Application.class).said).containsSubsequence(ReadinessState.REFUSING_TRAFFIC,
						ReadinessState.ACCEPTING_TRAFFIC);
			}
		}
	}

	@Test
	void aBrokerThatIsAwayRefusesNothing() {
		try (ConfigurableApplicationContext context = run("mqtt://127.0.0.1:9", SessionState.CONNECTING)) {
			await().until(() -> context.getBean(MqttSession.class).snapshot().lastError() != null);
			assertThat(context.getBean(Application.class).said).containsOnly(ReadinessState.ACCEPTING_TRAFFIC);
		}
	}

	@Test
	void itsWordIsTheLastOneThoughTheApplicationSpeaksMeanwhile() {
		List<ReadinessState> heard = new ArrayList<>();
		Object application = new Object();
		List<SessionReadiness> readiness = new ArrayList<>();
		readiness.add(new SessionReadiness(() -> Stream.of(SessionState.MIGRATION_REQUIRED), () -> false, (event) -> {
			heard.add((ReadinessState) ((AvailabilityChangeEvent<?>) event).getState());
			if (heard.size() == 1) {
				// Another thread, after the rest of the application has heard us and
				// before we have.
				heard.add(ReadinessState.ACCEPTING_TRAFFIC);
				readiness.get(0).onApplicationEvent(accepting(application));
			}
			readiness.get(0).onApplicationEvent((ApplicationEvent) event);
		}));
		readiness.get(0).onApplicationEvent(accepting(application));
		assertThat(heard).containsExactly(ReadinessState.REFUSING_TRAFFIC, ReadinessState.ACCEPTING_TRAFFIC,
				ReadinessState.REFUSING_TRAFFIC);
	}

	private static ApplicationEvent accepting(Object source) {
		return new AvailabilityChangeEvent<>(source, ReadinessState.ACCEPTING_TRAFFIC);
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ ApplicationAvailabilityAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
	static class Application {

		final List<ReadinessState> said = new CopyOnWriteArrayList<>();

		/** Before Spring Boot says that the application accepts traffic. */
		@Bean
		ApplicationRunner awaitState(MqttSession session, Environment environment) {
			SessionState awaited = environment.getRequiredProperty("awaited", SessionState.class);
			return (arguments) -> await().until(() -> session.state() == awaited);
		}

		@EventListener
		void readiness(AvailabilityChangeEvent<ReadinessState> event) {
			this.said.add(event.getState());
		}

	}

}
