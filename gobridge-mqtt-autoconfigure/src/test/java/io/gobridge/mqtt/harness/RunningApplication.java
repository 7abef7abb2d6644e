package io.gobridge.mqtt.harness;

import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.context.ConfigurableApplicationContext;

import static org.awaitility.Awaitility.await;

/**
 * A {@link TestApplication} that runs in this JVM. Methods about one session take the
 * first.
 */
public class RunningApplication implements AutoCloseable {

	private final ConfigurableApplicationContext context;

	public RunningApplication(ConfigurableApplicationContext context) {
		this.context = context;
	}

	public ConfigurableApplicationContext context() {
		return this.context;
	}

	public <T> T bean(Class<T> type) {
		return this.context.getBean(type);
	}

	public SessionEngine engine() {
		return bean(SessionEngines.class).all().iterator().next();
	}

	public MqttSession session() {
		return engine().session();
	}

	public MqttTemplate template() {
		return bean(MqttTemplate.class);
	}

	public Health health() {
		return new MqttSessionHealthIndicator(engine().parts(), bean(SessionClock.class)).health();
	}

	public List<Degradation.Reason> problems() {
		return session().snapshot().degradations().stream().map(Degradation::reason).toList();
	}

	public boolean isReady() {
		return bean(ApplicationAvailability.class).getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
	}

	/** The port of the web server. */
	public int port() {
		return this.context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
	}

	/** Waits until all sessions are in this state. */
	public RunningApplication awaitState(SessionState state) {
		await().atMost(Duration.ofMinutes(1))
			.until(() -> bean(SessionEngines.class).states().distinct().toList(), List.of(state)::equals);
		return this;
	}

	public RunningApplication awaitActive() {
		return awaitState(SessionState.ACTIVE);
	}

	@Override
	public void close() {
		this.context.close();
	}

}
