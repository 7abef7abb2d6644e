package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.Test;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * When the sessions take the application for ready.
 */
class ApplicationReadinessTests {

	@Test
	void aContextThatSpringBootHasNotStartedIsReadyWhenItIsRefreshed() {
		TestApplication.runner()
			.withPropertyValues("spring.application.name=ready", "gobridge.mqtt.url=mqtt://127.0.0.1:1",
					"gobridge.mqtt.session.mode=ephemeral")
			.run((context) -> assertThat(context.getBean(SessionEngines.class).all()).hasSize(1)
				.allMatch((engine) -> engine.reconciler().isApplicationReady()));
	}

	@Test
	void anApplicationOfSpringBootIsReadyBehindItsRunners() {
		try (RunningApplication application = TestApplication.of(TestApplication.Starter.class, First.class)
			.properties("spring.application.name=ready", "gobridge.mqtt.url=mqtt://127.0.0.1:1",
					"gobridge.mqtt.session.mode=ephemeral")
			.start()) {
			assertThat(application.bean(First.class).readyBefore).isFalse();
			assertThat(application.bean(SessionEngines.class).all()).hasSize(1)
				.allMatch((engine) -> engine.reconciler().isApplicationReady());
		}
	}

	/** Before all other listeners, and behind the runners. */
	@Order(Ordered.HIGHEST_PRECEDENCE)
	static class First implements ApplicationListener<ApplicationReadyEvent> {

		boolean readyBefore = true;

		@Override
		public void onApplicationEvent(ApplicationReadyEvent event) {
			this.readyBefore = event.getApplicationContext()
				.getBean(SessionEngines.class)
				.all()
				.stream()
				.anyMatch((engine) -> engine.reconciler().isApplicationReady());
		}

	}

}
