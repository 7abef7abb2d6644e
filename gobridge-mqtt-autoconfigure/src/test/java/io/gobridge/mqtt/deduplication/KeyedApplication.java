package io.gobridge.mqtt.deduplication;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * An application with each kind of de-duplication key. Release 21927824 stored its keys
 * in {@code released-data}, so its routes and messages must not change.
 */
public final class KeyedApplication {

	private static final String READING = """
			{"count": 9007199254740993, "text": "K\\u00f6ln", "decimal": 21.50, "time": "2020-05-01T10:15:30.123Z",
			"date": 1588328130123, "uuid": "123e4567-e89b-12d3-a456-426614174000", "bytes": "AP8=",
			"position": {"row": 1, "level": "HIGH"}}""";

	private static final List<String> KINDS = List.of("count", "text", "decimal", "time", "date", "uuid", "bytes",
			"position", "parts", "raw-count", "raw-decimal", "variable", "property");

	private final List<String> handled = new CopyOnWriteArrayList<>();

	/** One topic for each kind of key. */
	public static List<String> topicsOf(String device) {
		return KINDS.stream().map((kind) -> kind + "/" + device).toList();
	}

	/**
	 * Delivers a message on each topic, and returns the topics that reached a handler.
	 */
	public static List<String> deliver(DataSource database, List<String> topics, String... properties) {
		List<String> handled = new ArrayList<>();
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			TestApplication.runner(JacksonAutoConfiguration.class)
				.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
				.withBean(KeyedApplication.class)
				.withPropertyValues("spring.application.name=billing", "gobridge.mqtt.url=" + broker.url(),
						// A PUBACK then shows that the message is handled.
						"gobridge.mqtt.preset=none", "gobridge.mqtt.jdbc.initialize-schema=never",
						"gobridge.mqtt.route.deduplication-retention=36500d")
				.withPropertyValues(properties)
				.run((context) -> {
					awaitActive(context);
					ScriptedConnection connection = broker.connections().get(0);
					for (int id = 1; id <= topics.size(); id++) {
						connection.send(Packets.publish(topics.get(id - 1))
							.qos(1, id)
							.userProperty("messageId", "m-1")
							.payload(READING)
							.build());
					}
					await().until(() -> connection.packets(PacketType.PUBACK).size() == topics.size());
					assertThat(context.getBean(MqttDeadLetters.class).count()).as("dead letters").isZero();
					handled.addAll(context.getBean(KeyedApplication.class).handled);
				});
		}
		return handled;
	}

	@MqttRoute(id = "count", topic = "count/+", deduplicateBy = "payload.count")
	@MqttRoute(id = "text", topic = "text/+", deduplicateBy = "payload.text")
	@MqttRoute(id = "decimal", topic = "decimal/+", deduplicateBy = "payload.decimal")
	@MqttRoute(id = "time", topic = "time/+", deduplicateBy = "payload.time")
	@MqttRoute(id = "date", topic = "date/+", deduplicateBy = "payload.date")
	@MqttRoute(id = "uuid", topic = "uuid/+", deduplicateBy = "payload.uuid")
	@MqttRoute(id = "bytes", topic = "bytes/+", deduplicateBy = "payload.bytes")
	@MqttRoute(id = "position", topic = "position/+", deduplicateBy = "payload.position")
	@MqttRoute(id = "parts", topic = "parts/+", deduplicateBy = "{payload.text, payload.count}")
	void converted(Reading reading, MqttDelivery delivery) {
		this.handled.add(delivery.topic());
	}

	@MqttRoute(id = "raw-count", topic = "raw-count/+", deduplicateBy = "payload.count")
	@MqttRoute(id = "raw-decimal", topic = "raw-decimal/+", deduplicateBy = "payload.decimal")
	@MqttRoute(id = "variable", topic = "variable/{device}", deduplicateBy = "variables.device")
	@MqttRoute(id = "property", topic = "property/+", deduplicateBy = "userProperties.messageId")
	void raw(byte[] payload, MqttDelivery delivery) {
		this.handled.add(delivery.topic());
	}

	record Reading(long count, String text, BigDecimal decimal, Instant time, Date date, UUID uuid, byte[] bytes,
			Position position) {
	}

	record Position(int row, Level level) {
	}

	enum Level {

		LOW, HIGH

	}

}
