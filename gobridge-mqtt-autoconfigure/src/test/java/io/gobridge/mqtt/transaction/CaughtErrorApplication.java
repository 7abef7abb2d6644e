package io.gobridge.mqtt.transaction;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import static org.awaitility.Awaitility.await;

/**
 * An application whose routes pass the numbers in their messages to a test's script. Its
 * table of readings has no key, so that it shows doubled rows.
 */
final class CaughtErrorApplication implements AutoCloseable {

	final HikariDataSource pool = new HikariDataSource();

	final JdbcTemplate jdbc;

	/** The number of each call since the last {@link #deliver}. */
	final List<Integer> calls = new CopyOnWriteArrayList<>();

	volatile Consumer<List<Integer>> batchScript;

	private final RunningApplication running;

	private final TestClient device;

	private volatile IntConsumer script;

	CaughtErrorApplication(MosquittoBroker broker, DataSource database, UnaryOperator<DataSource> proxy, boolean jpa,
			String... settings) {
		this.pool.setDataSource(database);
		this.jdbc = new JdbcTemplate(proxy.apply(this.pool));
		this.jdbc.execute("create table reading (id int)");
		this.jdbc.execute("create table device (id int primary key)");
		this.jdbc.execute("create table payment (id int primary key)");
		this.jdbc.execute("insert into device values (1), (2)");
		this.running = TestApplication.of(TestApplication.StarterWithDatabase.class, Transactions.class)
			.properties("spring.application.name=meters")
			.mqtt("url=" + broker.url(), "client-id=" + UUID.randomUUID(), "jdbc.initialize-schema=always")
			.mqtt(settings)
			.beans((context) -> register(context, jpa))
			.start()
			.awaitActive();
		this.device = TestClient.connect(broker.port());
	}

	private void register(GenericApplicationContext context, boolean jpa) {
		context.registerBean(DataSource.class, this.jdbc::getDataSource);
		context.registerBean(Readings.class, () -> new Readings(this));
		if (jpa) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(this.jdbc.getDataSource());
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Reading.class.getName()));
			context.registerBean("entityManagerFactory", LocalContainerEntityManagerFactoryBean.class, () -> factory);
			context.registerBean(PlatformTransactionManager.class, () -> new JpaTransactionManager());
		}
	}

	EntityManager entities() {
		return SharedEntityManagerCreator.createSharedEntityManager(this.running.bean(EntityManagerFactory.class));
	}

	MqttTemplate mqtt() {
		return this.running.bean(MqttTemplate.class);
	}

	TransactionTemplate transaction() {
		return new TransactionTemplate(this.running.bean(PlatformTransactionManager.class));
	}

	/** Runs work in the {@code @Transactional} method of another bean. */
	void inService(Runnable work) {
		this.running.bean(Readings.class).run(work);
	}

	/** Adds a route without {@code @Transactional}, whose topics begin with its id. */
	String route(UnaryOperator<MqttRouteDefinitionBuilder> settings) {
		String id = UUID.randomUUID().toString();
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder(id)
			.topic(id + "/+")
			.handler((delivery) -> call(new String(delivery.payload(), StandardCharsets.UTF_8)));
		registry().register(settings.apply(route).build()).join();
		return id;
	}

	/** Adds a route with batches of 100 and no {@code @Transactional}. */
	String batchRoute(UnaryOperator<MqttRouteDefinitionBuilder> settings) {
		return route((route) -> settings.apply(route.batchSize(100).batchTimeout(Duration.ofMillis(200)))
			.batchHandler(String.class, (payloads, contexts) -> callBatch(payloads)));
	}

	private void callBatch(List<String> payloads) {
		List<Integer> numbers = payloads.stream().map(Integer::valueOf).toList();
		this.calls.addAll(numbers);
		this.batchScript.accept(numbers);
	}

	private void call(String payload) {
		int number = Integer.parseInt(payload);
		this.calls.add(number);
		this.script.accept(number);
	}

	/**
	 * Empties the table, lets the numbers from 1 wait for a route, and returns the rows
	 * once each message is handled or a dead letter.
	 */
	List<Integer> deliver(String route, int count, IntConsumer script) {
		return deliver(route, IntStream.rangeClosed(1, count).boxed().toList(), script);
	}

	List<Integer> deliver(String route, List<Integer> numbers, IntConsumer script) {
		this.jdbc.update("delete from reading");
		this.jdbc.update("delete from payment");
		this.calls.clear();
		this.script = script;
		long expected = settled(route) + numbers.size();
		registry().pause(route).join();
		numbers.forEach((number) -> this.device.publish(route + "/" + number % 16, 1, String.valueOf(number)));
		registry().resume(route).join();
		await().until(() -> settled(route) >= expected);
		return this.jdbc.queryForList("select id from reading order by id", Integer.class);
	}

	private long settled(String route) {
		return registry().find(route).snapshot().handled() + registry().find(route).duplicates() + deadLetters();
	}

	long deadLetters() {
		return this.running.bean(MqttDeadLetters.class).count();
	}

	/** Returns the dead letters, and deletes them. */
	List<DeadLetterMetadata> takeDeadLetters() {
		MqttDeadLetters letters = this.running.bean(MqttDeadLetters.class);
		List<DeadLetterMetadata> all = letters.list(DeadLetterFilter.ALL, null, 100);
		all.forEach((letter) -> letters.delete(letter.id()));
		return all;
	}

	DefaultMqttRouteRegistry registry() {
		return this.running.bean(DefaultMqttRouteRegistry.class);
	}

	@Override
	public void close() {
		this.running.close();
		this.device.close();
		this.pool.close();
	}

	@EnableTransactionManagement
	static class Transactions {

	}

	static class Readings {

		private final CaughtErrorApplication application;

		Readings(CaughtErrorApplication application) {
			this.application = application;
		}

		@MqttRoute(id = "single", topic = "single/+")
		@MqttRoute(id = "shared", topic = "shared/+", transactionSize = "100")
		@Transactional
		void store(String payload) {
			this.application.call(payload);
		}

		@MqttRoute(id = "batch", topic = "batch/+", batchSize = "100", batchTimeout = "200ms")
		@Transactional
		void storeAll(List<String> payloads) {
			this.application.callBatch(payloads);
		}

		@Transactional
		void run(Runnable work) {
			work.run();
		}

	}

	@Entity
	@Table(name = "reading")
	static class Reading {

		@Id
		int id;

		Reading() {
		}

		Reading(int id) {
			this.id = id;
		}

	}

}
