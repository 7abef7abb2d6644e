package io.gobridge.mqtt.documentation;

import java.net.URLClassLoader;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ContextConsumer;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the statements of the page "Payloads" about missing JSON properties and changed
 * payload classes.
 */
@EnabledIfMosquitto
@Tag("slow")
class PayloadClassRecipeTests extends DeviceFixture {

	private final List<String> handled = new CopyOnWriteArrayList<>();

	@Test
	void onlyARecordRefusesAMissingPrimitive() {
		run((context) -> {
			for (Class<?> type : List.of(Primitive.class, Boxed.class, WithField.class, WithSetter.class)) {
				register(context, type.getSimpleName(), type);
			}
			this.device.publish("climate", 1, "{\"battery\": 80}");

			await().until(() -> this.handled.size() == 3 && context.getBean(MqttDeadLetters.class).count() == 1);
			assertThat(this.handled).containsExactlyInAnyOrder("Boxed[celsius=null, battery=80]", "field 0.0",
					"setter 0.0");
		});
	}

	@Test
	void anAliasLetsARedriveReadTheOldForm() throws Exception {
		run((context) -> {
			register(context, "climate", Primitive.class);
			this.device.publish("climate", 1, "{\"temp\": 21.5}");
			await().until(() -> context.getBean(MqttDeadLetters.class).count() == 1);
		});
		try (URLClassLoader recipe = Recipe.compile(this.folder, Recipe.block("payloads.md", "java", "@JsonAlias"))) {
			run((context) -> {
				register(context, "climate", recipe.loadClass(Recipe.PACKAGE + ".Climate"));
				MqttDeadLetters deadLetters = context.getBean(MqttDeadLetters.class);
				deadLetters.redrive(deadLetters.list(DeadLetterFilter.ALL, null, 1).get(0).id()).join();
				this.device.publish("climate", 1, "{\"celsius\": 22, \"battery\": 80, \"removed\": 1}");

				await().until(() -> this.handled.size() == 2);
				assertThat(this.handled).containsExactlyInAnyOrder("Climate[celsius=21.5, battery=null]",
						"Climate[celsius=22.0, battery=80]");
			});
		}
	}

	private void run(ContextConsumer<AssertableApplicationContext> test) {
		runner()
			.withConfiguration(
					AutoConfigurations.of(JacksonAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class))
			.withPropertyValues("spring.application.name=climate", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.store.path=" + this.folder.resolve("store"))
			.run((context) -> {
				awaitActive(context);
				test.accept(context);
			});
	}

	private void register(AssertableApplicationContext context, String id, Class<?> type) {
		context.getBean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder(id)
				.topic("climate")
				.handler(type, (payload, route) -> this.handled.add(payload.toString()))
				.build())
			.join();
	}

	record Primitive(double celsius, Integer battery) {
	}

	record Boxed(Double celsius, Integer battery) {
	}

	static class WithField {

		public double celsius;

		public int battery;

		@Override
		public String toString() {
			return "field " + this.celsius;
		}

	}

	static class WithSetter {

		public int battery;

		private double celsius;

		public void setCelsius(double celsius) {
			this.celsius = celsius;
		}

		@Override
		public String toString() {
			return "setter " + this.celsius;
		}

	}

}
