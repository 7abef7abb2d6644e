package given;

import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.*;
import io.gobridge.mqtt.deadletter.*;
import io.gobridge.mqtt.integration.Mqtt;
import io.gobridge.mqtt.message.*;
import io.gobridge.mqtt.publish.*;
import io.gobridge.mqtt.route.*;
import io.gobridge.mqtt.router.*;
import io.gobridge.mqtt.session.*;
import io.gobridge.mqtt.session.event.*;
import io.gobridge.mqtt.test.*;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topology.*;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.SequenceGenerator;
import org.eclipse.paho.mqttv5.client.*;
import org.junit.jupiter.api.Test;
import org.slf4j.*;
import org.testcontainers.containers.GenericContainer;

import org.springframework.beans.factory.annotation.*;
import org.springframework.boot.*;
import org.springframework.boot.ssl.*;
import org.springframework.boot.ssl.pem.*;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.*;
import org.springframework.context.annotation.*;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.dao.*;
import org.springframework.data.repository.CrudRepository;
import org.springframework.integration.*;
import org.springframework.integration.dsl.*;
import org.springframework.integration.mqtt.core.ClientManager;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.jdbc.core.*;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.*;
import org.springframework.test.context.*;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.jdbc.Sql;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.*;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.*;
import static org.mockito.Mockito.*;

/**
 * What the code of the documentation takes for granted where it is only a part of a
 * class: the application around it. Compiled by JavaSnippetsTests.
 */
abstract class Given {

	static final Logger logger = LoggerFactory.getLogger(Given.class);

	MqttOperations mqtt;

	JdbcTemplate jdbc;

	CrudRepository<Object, Long> repository;

	MqttSession session;

	MqttRouteRegistry routes;

	MqttTestBroker broker;

	MessageHandler orders;

	Readings readings;

	Executor executor;

	Map<String, Stock> shelves;

	Kafka kafka;

	Object record;

	Order order;

	Reading reading;

	int index;

	Exception cause;

	abstract Object toEntity(MeterReading reading);

	void raise(Alarm alarm, int level) {
	}

	record Reading(double celsius) {
	}

	record MeterReading(Instant readAt, double value) {
	}

	record Order(String id) {
	}

	record Quote(double price) {
	}

	record Question(int count) {
	}

	record Stock(int count) {
	}

	record Alarm(String text) {
	}

	record Start(int job) {
	}

	record Started(int job) {
	}

	record Stopped(int job) {
	}

	/** The end of a flow, or a store, as the page has it. */
	interface Readings extends ReadingRepository, MessageHandler {

	}

	interface ReadingRepository {

		void add(String site, double celsius);

	}

	interface DeviceKey {

		byte[] sign(byte[] challenge);

	}

	interface Inventory {

		String host(String name);

	}

	interface Kafka {

		CompletableFuture<?> send(Object record);

	}

	@SuppressWarnings("serial")
	static class UnknownMeterException extends RuntimeException {

	}

	/**
	 * That of Testcontainers, whose module for JUnit this project needs in a sample only.
	 */
	@interface Testcontainers {

	}

	/** As above. */
	@interface Container {

	}

}
