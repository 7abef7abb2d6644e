package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.TransactedMessage;
import io.gobridge.mqtt.route.TransactionalHandler;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.route.method.Settled;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** Calls the routes of an application that de-duplicates, without a broker. */
final class KeyedRoutes {

	private final ApplicationContext context;

	private final Map<String, TransactionalHandler> elsewhere = new HashMap<>();

	KeyedRoutes(ApplicationContext context) {
		this.context = context;
	}

	static ApplicationContextRunner application() {
		return TestApplication.runner(JacksonAutoConfiguration.class)
			.withPropertyValues("spring.application.name=meters", "gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(),
					"gobridge.mqtt.auto-startup=false", "gobridge.mqtt.jdbc.initialize-schema=always");
	}

	static ApplicationContextRunner application(DataSource database) {
		return application().withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database));
	}

	static MqttRouteDefinitionBuilder route(String id) {
		return MqttRouteDefinition.builder(id).topic("a").deduplicateBy("payload.id");
	}

	static int keys(DataSource database) {
		return new JdbcTemplate(database).queryForObject("select count(*) from GOBRIDGE_MESSAGE_KEY", Integer.class);
	}

	void register(MqttRouteDefinitionBuilder route) {
		this.context.getBean(MqttRouteRegistry.class).register(route.build());
	}

	/** Registers de-duplicating batch routes that take the payload as bytes. */
	void registerRaw(String... ids) {
		for (String id : ids) {
			register(route(id).batchHandler(byte[].class, (payloads, messages) -> {
			}));
		}
	}

	/**
	 * Imitates routes that run in another version of the application: they are not in the
	 * registry, but {@code handle} can still call them.
	 */
	void registerElsewhere(String... ids) {
		registerRaw(ids);
		for (String id : ids) {
			this.elsewhere.put(id, deduplicator(id));
			this.context.getBean(MqttRouteRegistry.class).unregister(id).join();
		}
	}

	/** Handles messages in one transaction. */
	List<Verdict> handle(String route, String... payloads) throws Exception {
		return handle(route, false, payloads);
	}

	List<Verdict> redrive(String route, String payload) throws Exception {
		return handle(route, true, payload);
	}

	private List<Verdict> handle(String route, boolean redriven, String... payloads) throws Exception {
		TransactionalHandler deduplicator = deduplicator(route);
		List<TransactedMessage> messages = new ArrayList<>();
		for (String payload : payloads) {
			messages.add(deduplicator.read(
					new DeduplicationStartupTests.Delivery("a", payload.getBytes(StandardCharsets.UTF_8)),
					Settled.INSTANCE));
		}
		return deduplicator.handle(messages, redriven).verdicts();
	}

	TransactionalHandler deduplicator(String route) {
		return this.elsewhere.containsKey(route) ? this.elsewhere.get(route)
				: this.context.getBean(DefaultMqttRouteRegistry.class).find(route).transactionalHandler();
	}

}
