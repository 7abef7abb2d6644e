package io.gobridge.mqtt.application.publishing;

import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import javax.net.SocketFactory;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.awaitility.core.ConditionFactory;

import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/**
 * An application that reaches Mosquitto over a link that a test can slow, pause and cut.
 * Its devices, and the receiver of its publishes, have good links.
 */
final class BadLink implements AutoCloseable {

	static final String ORDINARY = "out/ordinary";

	static final String DURABLE = "out/durable";

	/**
	 * By default, Mosquitto discards all packets beyond 1,000 of a backlog, answers too.
	 */
	final MosquittoBroker broker = MosquittoBroker.builder().config("max_queued_messages 100000").start();

	final TcpTap link = TcpTap.unrecorded(this.broker.port());

	final TestClient receiver = TestClient.connect(this.broker.port());

	/** The topics of the handled messages. */
	final Set<String> handled = ConcurrentHashMap.newKeySet();

	private final List<CompletableFuture<PublishResult>> ordinary = new CopyOnWriteArrayList<>();

	private final List<DurablePublish> durable = new CopyOnWriteArrayList<>();

	private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(3);

	private final TestApplication description = TestApplication.of(TestApplication.Starter.class);

	private final String name;

	private PostgreSql database;

	private RunningApplication application;

	private int connectionsAtStart;

	BadLink(String name) {
		this.name = name;
	}

	/** Gives the application's sockets a fixed send buffer. Call it before the start. */
	void limitSendBuffer(int bytes) {
		SocketFactory sockets = mock(SocketFactory.class, (call) -> {
			Socket socket = new Socket();
			socket.setSendBufferSize(bytes);
			return socket;
		});
		this.description.bean(MqttConnectionOptionsCustomizer.class,
				(session, options) -> options.setSocketFactory(sockets));
	}

	/** Starts the application, and waits until it can receive and publish. */
	void start(String preset, Path store, String... keys) {
		boolean replicated = preset.equals("replicated");
		this.description
			.properties("spring.application.name=remote", "gobridge.mqtt.preset=" + preset,
					"gobridge.mqtt.url=" + this.link.url(), "gobridge.mqtt.store.path=" + store,
					"gobridge.mqtt.jdbc.initialize-schema=always",
					"gobridge.mqtt.publish.outbox.store=" + (replicated ? "jdbc" : "embedded"))
			.properties(keys);
		if (replicated) {
			this.database = PostgreSql.start();
			this.description.bean(HikariDataSource.class, pool()).sources(MqttJdbcAutoConfiguration.class);
		}
		// Tests run side by side, but Spring Boot configures logging for the whole JVM.
		synchronized (BadLink.class) {
			this.application = this.description.bean(Handler.class, new Handler(this.handled)).start();
		}
		this.receiver.subscribe("out/#", 1);
		this.application.awaitActive();
		mqtt().publish("started", "").join();
		this.connectionsAtStart = this.link.connectionCount();
	}

	private HikariDataSource pool() {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(this.database.dataSource());
		return pool;
	}

	MqttTemplate mqtt() {
		return this.application.template();
	}

	int newConnections() {
		return this.link.connectionCount() - this.connectionsAtStart;
	}

	/** Repeats an action until {@link #finish()}. */
	void every(Duration period, Runnable action) {
		this.timer.scheduleAtFixedRate(action, period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
	}

	void publishOrdinary() {
		this.ordinary.add(mqtt().publish(ORDINARY, Integer.toString(this.ordinary.size())));
	}

	void publishDurable() {
		this.durable.add(mqtt().publishDurably(DURABLE, Integer.toString(this.durable.size())));
	}

	int ordinaryCount() {
		return this.ordinary.size();
	}

	int durableCount() {
		return this.durable.size();
	}

	/** Ends the repeated actions, and waits until the session has sent all it can. */
	void finish() {
		this.timer.shutdown();
		eventually().until(this.timer::isTerminated);
		this.durable.forEach((publish) -> publish.stored().join());
		eventually().until(() -> this.ordinary.stream().allMatch(CompletableFuture::isDone)
				&& this.application.engine().countStoredWork().outboxRecords() == 0);
		this.receiver.publish("out/end", 1, "");
		eventually().until(() -> !received("out/end").isEmpty());
		System.out.printf(
				"%s. Ordinary: %d made, %d failed, %d arrived. Durable: %d made, %d arrived, in %d messages. "
						+ "Dead letters: %d. New connections: %d%n",
				this.name, ordinaryCount(), failures().size(), arrived(ORDINARY), durableCount(), arrived(DURABLE),
				received(DURABLE).size(), deadLetters(), newConnections());
	}

	/** Returns the errors of the ordinary publishes. */
	List<String> failures() {
		return this.ordinary.stream()
			.filter(CompletableFuture::isCompletedExceptionally)
			.map((future) -> future.handle((result, failure) -> failure.getMessage()).join())
			.toList();
	}

	List<String> received(String topic) {
		return this.receiver.messages()
			.stream()
			.filter((message) -> message.topic().equals(topic))
			.map(TestClient.Received::payload)
			.toList();
	}

	/** Returns how many publishes have arrived at least once. */
	long arrived(String topic) {
		return received(topic).stream().distinct().count();
	}

	long deadLetters() {
		return this.application.engine()
			.router()
			.statistics()
			.deadLetterCount(RouterStatistics.NO_ROUTE, RouterStatistics.DeadLetterOutcome.WRITTEN);
	}

	static ConditionFactory eventually() {
		return await().atMost(Duration.ofMinutes(6)).pollInterval(Duration.ofMillis(100));
	}

	@Override
	public void close() {
		this.timer.shutdownNow();
		PostgreSql server = this.database;
		try (server; this.broker; this.link; this.receiver) {
			if (this.application != null) {
				this.application.close();
			}
		}
	}

	record Handler(Set<String> handled) {

		@MqttRoute(id = "in", topic = "in/#")
		void handle(MqttDelivery delivery) {
			this.handled.add(delivery.topic());
		}

	}

}
