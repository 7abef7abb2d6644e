package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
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
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.properties("spring.application.name=ready", "gobridge.mqtt.url=mqtt://127.0.0.1:1",
					"gobridge.mqtt.session.mode=ephemeral")
			.run()) {
			assertThat(context.getBean(First.class).readyBefore).isFalse();
			assertThat(context.getBean(SessionEngines.class).all()).hasSize(1)
				.allMatch((engine) -> engine.reconciler().isApplicationReady());
		}
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@ImportAutoConfiguration(GoBridgeMqttAutoConfiguration.class)
	@Import(First.class)
	static class Application {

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
