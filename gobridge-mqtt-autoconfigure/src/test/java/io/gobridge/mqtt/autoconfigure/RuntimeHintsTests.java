package io.gobridge.mqtt.autoconfigure;

import java.lang.reflect.Method;
import java.util.List;
import java.util.ResourceBundle;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import io.gobridge.mqtt.actuate.MqttConsoleEndpoint;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.store.JdbcSchemaHints;
import io.gobridge.mqtt.transport.PahoHints;
import org.eclipse.paho.mqttv5.client.logging.JSR47Logger;
import org.junit.jupiter.api.Test;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.messaging.Message;
import org.springframework.security.web.csrf.CsrfFilter;
import org.springframework.security.web.server.csrf.CsrfWebFilter;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a native image is told of handlers, Paho, the endpoint and the tables.
 */
class RuntimeHintsTests {

	private final RuntimeHints hints = new RuntimeHints();

	@Test
	void handlersAreInvokedAndTheirPayloadsAndRepliesConverted() throws Exception {
		new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(this.hints, Handlers.class);
		assertThat(RuntimeHintsPredicates.reflection()
			.onMethodInvocation(Handlers.class.getDeclaredMethod("once", Reading.class))).accepts(this.hints);
		assertThat(RuntimeHintsPredicates.reflection()
			.onMethodInvocation(Handlers.class.getDeclaredMethod("twice", Message.class))).accepts(this.hints);
		for (Class<?> type : List.of(Reading.class, Wrapped.class, Reply.class)) {
			assertThat(RuntimeHintsPredicates.reflection()
				.onType(type)
				.withMemberCategory(MemberCategory.INVOKE_DECLARED_CONSTRUCTORS)).as(type.getName())
				.accepts(this.hints);
		}
	}

	@Test
	void theConverterThatAServiceChoosesCanBeLookedUp() throws Exception {
		new PayloadConverters.Hints().registerHints(this.hints, null);
		Method lookup = GenericConversionService.class.getDeclaredMethod("getConverter", TypeDescriptor.class,
				TypeDescriptor.class);
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(lookup)).accepts(this.hints);
		Class<?> adapter = Class.forName(FormattingConversionService.class.getName() + "$ParserConverter");
		assertThat(RuntimeHintsPredicates.reflection().onFieldAccess(adapter, "parser")).accepts(this.hints);
	}

	@Test
	void theBeansOfASessionAreCreatedWithoutReflection() {
		TestApplication.runner(MqttIntegrationAutoConfiguration.class)
			.withPropertyValues("gobridge.mqtt.client-id=app", "gobridge.mqtt.auto-startup=false")
			.run((context) -> {
				ConfigurableListableBeanFactory beans = context.getBeanFactory();
				// Ahead-of-time processing generates neither code nor hints for these.
				List<String> ignored = Stream.of(beans.getBeanDefinitionNames())
					.filter((name) -> beans.getBeanDefinition(name)
						.hasAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE))
					.toList();
				assertThat(ignored).contains("mqttSession", "mqttTemplate", "mqttClientManager")
					.allSatisfy((name) -> assertThat(
							((AbstractBeanDefinition) beans.getBeanDefinition(name)).getInstanceSupplier())
						.as(name)
						.isNotNull());
				assertThat(beans.getDependentBeans(SessionBeans.ENGINES)).contains("mqttSession", "mqttTemplate");
			});
	}

	@Test
	void aJackson2TreeThatHoldsObjectsCanBeWritten() {
		new PayloadConverters.Hints().registerHints(this.hints, getClass().getClassLoader());
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(POJONode.class, "getPojo"))
			.accepts(this.hints);
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(ArrayNode.class, "isArray"))
			.accepts(this.hints);
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(ObjectNode.class, "fieldNames"))
			.accepts(this.hints);
	}

	@Test
	void theEndpointIsWritten() {
		new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(this.hints, MqttEndpoint.class);
		assertThat(RuntimeHintsPredicates.reflection()
			.onType(TypeReference.of("io.gobridge.mqtt.actuate.SessionDescription$Subscription"))).accepts(this.hints);
	}

	@Test
	void theConsoleFindsItsFilesAndTheCsrfHandlers() {
		AotServices.factories()
			.load(RuntimeHintsRegistrar.class)
			.stream()
			.filter((registrar) -> registrar.getClass().getNestHost() == MqttConsoleEndpoint.class)
			.forEach((registrar) -> registrar.registerHints(this.hints, getClass().getClassLoader()));
		for (String file : List.of("index.html", "console.js")) {
			assertThat(RuntimeHintsPredicates.resource().forResource("io/gobridge/mqtt/actuate/console/" + file))
				.accepts(this.hints);
		}
		for (Class<?> filter : List.of(CsrfFilter.class, CsrfWebFilter.class)) {
			assertThat(RuntimeHintsPredicates.reflection().onFieldAccess(filter, "requestHandler")).accepts(this.hints);
		}
	}

	@Test
	void pahoFindsItsLoggerAndItsMessages() {
		new PahoHints().registerHints(this.hints, getClass().getClassLoader());
		assertThat(RuntimeHintsPredicates.reflection().onType(JSR47Logger.class)).accepts(this.hints);
		for (String name : List.of("org.eclipse.paho.mqttv5.client.internal.nls.logcat",
				"org.eclipse.paho.mqttv5.common.nls.messages")) {
			assertThat(ResourceBundle.getBundle(name)).isNotNull();
			assertThat(RuntimeHintsPredicates.resource().forBundle(name)).accepts(this.hints);
		}
	}

	@Test
	void theTablesCanBeMade() {
		new JdbcSchemaHints().registerHints(this.hints, getClass().getClassLoader());
		String script = "io/gobridge/mqtt/store/jdbc/migration/postgresql/R__gobridge_007.sql";
		assertThat(getClass().getClassLoader().getResource(script)).isNotNull();
		assertThat(RuntimeHintsPredicates.resource().forResource(script)).accepts(this.hints);
	}

	static class Handlers {

		@MqttRoute("a")
		Reply once(Reading reading) {
			return new Reply(reading.value());
		}

		@MqttRoute(id = "b", topic = "b")
		@MqttRoute(id = "c", topic = "c")
		void twice(Message<List<Wrapped>> message) {
		}

	}

	record Reading(double value) {
	}

	record Wrapped(int value) {
	}

	record Reply(double value) {
	}

}
