package io.gobridge.mqtt.deduplication;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.integration.MqttRouteMessageProducer;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests which setups of a route with {@code transactionSize} fail the start. No session
 * connects to a broker.
 */
@Tag("slow")
class SharedTransactionStartupTests {

	private final ApplicationContextRunner bare = TestApplication.runner()
		.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(), "gobridge.mqtt.auto-startup=false",
				"spring.application.name=meters", "gobridge.mqtt.jdbc.initialize-schema=never");

	private final DataSource database = DatabaseKind.H2.createEmpty();

	private final ApplicationContextRunner runner = this.bare.withBean(JdbcTransactionManager.class,
			() -> new JdbcTransactionManager(this.database));

	@Test
	void transactionSizeNeedsAManagerButNeitherAnIdNorATable() {
		this.runner.withBean(Plain.class).run((context) -> assertThat(context).hasNotFailed());
		assertFails(this.bare.withBean(Plain.class),
				"transactionSize needs a database, but there is no transaction manager");
		assertFails(this.bare.withBean(Plain.class)
			.withClassLoader(new FilteredClassLoader("org.springframework.jdbc", "org.springframework.transaction")),
				"transactionSize needs a database, but Spring JDBC is not available");
	}

	@Test
	void aHandlerThatWouldNotTakePartIsRefused() {
		this.runner.withUserConfiguration(SharingApplication.Transactions.class)
			.withBean(Unsuitable.class)
			.run((context) -> {
				Unsuitable bean = context.getBean(Unsuitable.class);
				assertRefused(context, (route) -> route.handler(bean, "future"), "or remove transactionSize");
				assertRefused(context, (route) -> route.handler(bean, "requiresNew"),
						"Use the propagation REQUIRED, or remove transactionSize");
				assertRefused(context, (route) -> route.handler(bean, "readOnly"),
						"Remove readOnly or transactionSize");
				assertRefused(context, (route) -> route.handler(bean, "elsewhere"), "which is no transaction manager");
				assertRefused(context, (route) -> route.asyncHandler((delivery, acknowledgment) -> null),
						"an asyncHandler returns a future");
				assertRefused(context,
						(route) -> route.ackMode(AckMode.MANUAL)
							.handler((delivery, acknowledgment) -> acknowledgment.acknowledge()),
						"Remove ackMode or transactionSize");
				assertRefused(context, (route) -> route.batchHandler(String.class, (payloads, contexts) -> {
				}), "this route has batches");
				assertRefused(context, (route) -> route.transactionSize(0).handler(MqttDelivery::topic), "at least 1");
			});
	}

	@Test
	void aSizeOfZeroAndAFlowWithAQueueChannelAreRefused() {
		assertFails(this.runner.withPropertyValues("gobridge.mqtt.routes.flow.transaction-size=0"),
				"transaction-size is 0. Set it to 1 or more");
		assertFails(this.runner.withPropertyValues("gobridge.mqtt.routes.flow.transaction-size=5")
			.withBean("flow", MqttRouteMessageProducer.class, () -> {
				MqttRouteMessageProducer adapter = new MqttRouteMessageProducer("a");
				adapter.setRouteId("flow");
				adapter.setOutputChannel(new QueueChannel());
				return adapter;
			}), "Use a DirectChannel, or remove transactionSize");
	}

	private static void assertFails(ApplicationContextRunner runner, String reason) {
		runner.run((context) -> assertThat(context).getFailure().hasStackTraceContaining(reason));
	}

	private static void assertRefused(ApplicationContext context, UnaryOperator<MqttRouteDefinitionBuilder> route,
			String reason) {
		assertThatExceptionOfType(InvalidRouteException.class)
			.isThrownBy(() -> context.getBean(MqttRouteRegistry.class)
				.register(route.apply(MqttRouteDefinition.builder("route").topic("a").transactionSize(5)).build()))
			.withStackTraceContaining(reason);
	}

	static class Plain {

		@MqttRoute(topic = "a", transactionSize = "${size:100}")
		void store(String payload) {
		}

	}

	static class Unsuitable {

		public CompletableFuture<Void> future(String payload) {
			return new CompletableFuture<>();
		}

		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void requiresNew(String payload) {
		}

		@Transactional(readOnly = true)
		public void readOnly(String payload) {
		}

		@Transactional("missing")
		public void elsewhere(String payload) {
		}

	}

}
