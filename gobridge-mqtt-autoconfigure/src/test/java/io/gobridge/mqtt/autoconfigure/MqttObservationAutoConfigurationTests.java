package io.gobridge.mqtt.autoconfigure;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.engine.DeliveryContextAccessor;
import io.gobridge.mqtt.harness.CatchAllObservationHandler;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttPublishContext;
import io.gobridge.mqtt.publish.MqttPublishObservationConvention;
import io.gobridge.mqtt.publish.PublishObservations;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.micrometer.common.KeyValues;
import io.micrometer.context.ContextRegistry;
import io.micrometer.observation.GlobalObservationConvention;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

class MqttObservationAutoConfigurationTests {

	private final ApplicationContextRunner withoutRegistry = TestApplication
		.runner(MqttObservationAutoConfiguration.class)
		.withPropertyValues("gobridge.mqtt.client-id=observed", "gobridge.mqtt.session.mode=ephemeral",
				"gobridge.mqtt.url=mqtt://127.0.0.1:1");

	private final ApplicationContextRunner runner = this.withoutRegistry
		.withConfiguration(AutoConfigurations.of(ObservationAutoConfiguration.class))
		.withBean(Names.class);

	@Test
	void withoutARegistryNothingIsObserved() {
		this.withoutRegistry.run((context) -> assertThat(context).hasNotFailed()
			.hasSingleBean(MqttOperations.class)
			.doesNotHaveBean(PublishObservations.class)
			.doesNotHaveBean(ReceiveObservations.class));
	}

	@Test
	void withARegistryPublishesAndHandlersAreObserved() {
		this.runner.run((context) -> {
			assertThat(context).hasSingleBean(ReceiveObservations.class);
			assertThat(names(context.getBean(MqttOperations.class), context.getBean(Names.class)))
				.containsExactly("gobridge.mqtt.publish session default");
		});
	}

	@Test
	void aHandlerOfObservationsThatComesLaterIsHeard() {
		this.withoutRegistry.withBean(ObservationRegistry.class, ObservationRegistry::create).run((context) -> {
			Names names = new Names();
			context.getBean(ObservationRegistry.class).observationConfig().observationHandler(names);
			assertThat(names(context.getBean(MqttOperations.class), names)).hasSize(1);
		});
	}

	@Test
	void theRegistryThatDoesNothingIsNotAsked() {
		this.withoutRegistry.withBean(ObservationRegistry.class, () -> ObservationRegistry.NOOP)
			.run((context) -> assertThat(context.getBean(PublishObservations.class))
				.isSameAs(PublishObservations.NONE));
	}

	@Test
	void aConventionThatIsABeanReplacesTheNames() {
		this.runner.withBean(MqttPublishObservationConvention.class, OwnNames::new)
			.run((context) -> assertThat(names(context.getBean(MqttOperations.class), context.getBean(Names.class)))
				.containsExactly("own.publish color green"));
	}

	@Test
	void aGlobalConventionReplacesTheNames() {
		this.runner.withBean(GlobalNames.class)
			.run((context) -> assertThat(names(context.getBean(MqttOperations.class), context.getBean(Names.class)))
				.containsExactly("global.publish session default"));
	}

	@Test
	void oneOrBothObservationsCanBeDisabled() {
		for (String name : List.of("gobridge", "gobridge.mqtt", "gobridge.mqtt.publish")) {
			this.runner.withPropertyValues("management.observations.enable." + name + "=false")
				.run((context) -> assertThat(names(context.getBean(MqttOperations.class), context.getBean(Names.class)))
					.as(name)
					.isEmpty());
		}
	}

	@Test
	void contextPropagationTakesTheDeliveryAlong() {
		this.withoutRegistry.run((context) -> assertThat(ContextRegistry.getInstance().getThreadLocalAccessors())
			.filteredOn((accessor) -> accessor.key().equals(DeliveryContextAccessor.KEY))
			.hasSize(1));
	}

	@Test
	void startsWithoutContextPropagation() {
		this.runner.withClassLoader(new FilteredClassLoader("io.micrometer.context"))
			.run((context) -> assertThat(context).hasNotFailed()
				.hasSingleBean(PublishObservations.class)
				.doesNotHaveBean(MqttObservationAutoConfiguration.ContextPropagation.class));
	}

	private static List<String> names(MqttOperations mqtt, Names names) {
		mqtt.publish("no/+/topic", "refused at once");
		return names.started;
	}

	static final class Names implements CatchAllObservationHandler {

		private final List<String> started = new ArrayList<>();

		@Override
		public void onStart(Observation.Context context) {
			context.getLowCardinalityKeyValues()
				.forEach((key) -> this.started.add(context.getName() + " " + key.getKey() + " " + key.getValue()));
		}

	}

	static final class OwnNames implements MqttPublishObservationConvention {

		@Override
		public String getName() {
			return "own.publish";
		}

		@Override
		public KeyValues getLowCardinalityKeyValues(MqttPublishContext context) {
			return KeyValues.of("color", "green");
		}

	}

	static final class GlobalNames
			implements MqttPublishObservationConvention, GlobalObservationConvention<MqttPublishContext> {

		@Override
		public String getName() {
			return "global.publish";
		}

		@Override
		public boolean supportsContext(Observation.Context context) {
			return context instanceof MqttPublishContext;
		}

	}

}
