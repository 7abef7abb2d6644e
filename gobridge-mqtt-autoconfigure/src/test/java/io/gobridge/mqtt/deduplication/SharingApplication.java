package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.support.RouteActivity;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.ReportedProblems;
import io.gobridge.mqtt.session.SteppedClock;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.awaitility.Awaitility.await;

/**
 * A test application whose route handles up to ten messages in one transaction, on a
 * clock that only the test advances. The {@code deliver} methods first block the handler
 * with a message with a negative id, so that the test's messages queue up and can share a
 * transaction.
 */
final class SharingApplication implements AutoCloseable {

	final SteppedClock clock = new SteppedClock();

	final ConfigurableApplicationContext context;

	final JdbcTemplate jdbc;

	final TestClient peer;

	private final List<Call> calls = new CopyOnWriteArrayList<>();

	private final Semaphore blocked = new Semaphore(0);

	private final Semaphore free = new Semaphore(0);

	private int blockers;

	/** Runs in the handler, after its insert. */
	volatile Script script = (id, acknowledgment) -> {
	};

	SharingApplication(MosquittoBroker broker, DataSource database, boolean jpa,
			Consumer<GenericApplicationContext> beans, String... settings) {
		HikariDataSource pool = (database instanceof HikariDataSource given) ? given : pooled(database);
		this.jdbc = new JdbcTemplate(pool);
		this.jdbc.execute("create table handled (id int, life int)");
		this.context = TestApplication
			.of(Transactions.class, JacksonAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
					GoBridgeMqttAutoConfiguration.class)
			.properties("spring.application.name=meters")
			.mqtt("url=" + broker.url(), "client-id=" + UUID.randomUUID(), "jdbc.initialize-schema=always",
					"preset=none", "ledger.store=jdbc", "dead-letter.store=jdbc", "publish.outbox.store=jdbc",
					"route.retry.initial-interval=1ms", "route.retry.max-retries=1")
			.mqtt(settings)
			.beans((context) -> register(context, pool, jpa))
			.beans(beans)
			.start()
			.awaitActive()
			.context();
		this.peer = TestClient.connect(broker.port());
		this.peer.subscribe("stored", 1);
	}

	private void register(GenericApplicationContext context, HikariDataSource pool, boolean jpa) {
		context.registerBean(HikariDataSource.class, () -> pool);
		if (jpa) {
			context.registerBean("entityManagerFactory", LocalContainerEntityManagerFactoryBean.class,
					() -> entityManagerFactory(pool));
		}
		context.registerBean(PlatformTransactionManager.class,
				() -> jpa ? new JpaTransactionManager() : new JdbcTransactionManager(pool));
		context.registerBean(JdbcDeduplication.class,
				() -> new JdbcDeduplication(context.getBeanFactory(), "meters", (session) -> Duration.ofDays(7),
						(session) -> DeduplicationKeys.DIGEST, (session) -> idleTimeout(context.getEnvironment()),
						(connection) -> true, this.clock, () -> null),
				(definition) -> definition.setPrimary(true));
		context.registerBean(Routes.class, () -> new Routes(this, context.getBeanProvider(EntityManagerFactory.class)));
	}

	private static Duration idleTimeout(Environment environment) {
		return DurationStyle
			.detectAndParse(environment.getProperty("gobridge.mqtt.route.transaction-idle-timeout", "0s"));
	}

	static HikariDataSource pooled(DataSource database) {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database);
		return pool;
	}

	private static LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database) {
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setDataSource(database);
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setPackagesToScan(SharingApplication.class.getPackageName());
		return factory;
	}

	static List<Integer> range(int first, int last) {
		return IntStream.rangeClosed(first, last).boxed().toList();
	}

	DefaultMqttRouteRegistry registry() {
		return this.context.getBean(DefaultMqttRouteRegistry.class);
	}

	RouteRegistration route() {
		return registry().find("readings");
	}

	/**
	 * Queues messages with the ids 1 to {@code count} behind the blocked handler, and
	 * then unblocks it.
	 */
	void deliver(int count) {
		deliver(range(1, count).stream().map((id) -> "a {\"id\":" + id + "}").toList());
	}

	/**
	 * Queues messages behind the blocked handler, and then unblocks it. Each message is
	 * written as its device, a space and its payload.
	 */
	void deliver(List<String> messages) {
		deliver(messages, 1);
	}

	void deliver(List<String> messages, int qos) {
		deliver(messages.size(),
				() -> messages.stream().map((message) -> send(message, qos)).toList().forEach(CompletableFuture::join));
	}

	/**
	 * Blocks the handler, runs {@code sending}, and unblocks the handler once
	 * {@code count} messages are queued.
	 */
	void deliver(int count, Runnable sending) {
		send("a {\"id\":-" + ++this.blockers + "}", 1).join();
		await().until(this.blocked::tryAcquire);
		sending.run();
		await().until(() -> queued() == count);
		this.free.release();
	}

	CompletableFuture<?> send(String message, int qos) {
		String[] parts = message.split(" ", 2);
		return this.peer.publishAsync("readings/" + parts[0], qos, parts[1].getBytes(StandardCharsets.UTF_8),
				(properties) -> {
				});
	}

	int queued() {
		return router().watch().activities().getOrDefault("readings", RouteActivity.IDLE).queued();
	}

	List<Degradation> healthProblems() {
		return ReportedProblems.ofHealth(this.context.getBean(SessionEngines.class).get("default").degradations());
	}

	Router router() {
		return this.context.getBean(SessionEngines.class).parts().get(0).router();
	}

	void awaitHandled(int count) {
		await().until(() -> route().snapshot().handled(), (handled) -> handled == count + this.blockers);
	}

	List<DeadLetterMetadata> awaitDeadLetters(int count) {
		return await().until(() -> this.context.getBean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 100),
				(letters) -> letters.size() == count);
	}

	List<Integer> rows() {
		return this.jdbc.queryForList("select id from handled order by id", Integer.class);
	}

	/**
	 * Returns the ids of the messages that the handler got in each transaction, including
	 * transactions that rolled back.
	 */
	Collection<List<Integer>> transactions() {
		Map<Object, List<Integer>> ids = this.calls.stream()
			.collect(Collectors.groupingBy(Call::transaction, LinkedHashMap::new,
					Collectors.mapping(Call::id, Collectors.toList())));
		return ids.values();
	}

	List<Integer> replies() {
		return this.peer.messages().stream().map((reply) -> Integer.valueOf(reply.payload())).toList();
	}

	@Override
	public void close() {
		this.context.close();
		this.peer.close();
	}

	@FunctionalInterface
	interface Script {

		void run(int id, Acknowledgment acknowledgment) throws Exception;

	}

	record Reading(int id) {
	}

	private record Call(Object transaction, int id) {
	}

	@EnableTransactionManagement
	static class Transactions {

	}

	static class Routes {

		private final SharingApplication application;

		private final ObjectProvider<EntityManagerFactory> entities;

		Routes(SharingApplication application, ObjectProvider<EntityManagerFactory> entities) {
			this.application = application;
			this.entities = entities;
		}

		@MqttRoute(id = "readings", topic = "readings/+", transactionSize = "10")
		@SendTo("stored")
		@Transactional
		String store(Reading reading, Acknowledgment acknowledgment) throws Exception {
			if (reading.id() < 0) {
				this.application.blocked.release();
				this.application.free.acquire();
				return null;
			}
			Object transaction = TransactionSynchronizationManager.getResource(this.application.jdbc.getDataSource());
			this.application.calls.add(new Call(transaction, reading.id()));
			EntityManagerFactory factory = this.entities.getIfAvailable();
			if (factory != null) {
				EntityManager manager = SharedEntityManagerCreator.createSharedEntityManager(factory);
				manager.persist(new KilledApplication.Stored(reading.id(), 0));
			}
			else {
				this.application.jdbc.update("insert into handled (id, life) values (?, 0)", reading.id());
			}
			this.application.script.run(reading.id(), acknowledgment);
			return String.valueOf(reading.id());
		}

	}

}
