package io.gobridge.mqtt.chaos;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterDirection;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.RouteBacklog;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

/**
 * An application like that of a user, in a process of its own. It writes down what it has
 * handled and what it has stored to be published, and answers one line with another.
 */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({ MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class,
		MqttEndpointAutoConfiguration.class })
class Application implements ChildApplication.Answers {

	Application() throws IOException {
		loadClasses();
	}

	/**
	 * In production all classes are in one file that is open already. Here each is a file
	 * of its own, which a process without file descriptors cannot open.
	 */
	private static void loadClasses() throws IOException {
		for (String root : System.getProperty("java.class.path").split(":")) {
			Path main = Path.of(root, "io", "gobridge", "mqtt", "RunsOn.class");
			if (Files.exists(main)) {
				try (Stream<Path> files = Files.walk(Path.of(root))) {
					files.map((file) -> Path.of(root).relativize(file).toString())
						.filter((name) -> name.endsWith(".class"))
						.forEach(Application::load);
				}
			}
		}
	}

	private static void load(String file) {
		try {
			Class.forName(file.substring(0, file.length() - ".class".length()).replace('/', '.'), false,
					Application.class.getClassLoader());
		}
		catch (ClassNotFoundException | LinkageError ex) {
			// It needs a library that is not here.
		}
	}

	/** Where the application publishes a number. */
	static String topic(int number) {
		return "out/" + number % 4;
	}

	/** The file with the messages of one replay, beside that of the handled ones. */
	static Path replayed(Path handled, long replay) {
		return handled.resolveSibling("replayed-" + replay);
	}

	@Override
	public Object answer(RunningApplication application, String question) {
		ConfigurableApplicationContext context = application.context();
		String[] words = question.split(" ");
		try {
			return switch (words[0]) {
				case "status" -> context.getBean(MqttEndpoint.class).session("default") + "";
				case "inbox" -> "" + inbox(context);
				case "backlog" -> "" + backlog(inbox(context));
				case "letters" -> letters(context.getBean(MqttDeadLetters.class), DeadLetterDirection.IN);
				case "dead-publishes" -> letters(context.getBean(MqttDeadLetters.class), DeadLetterDirection.OUT);
				case "publish" -> context.getBean(Publisher.class).publishAndWait();
				case "quiet" -> context.getBean(Publisher.class).quiet(true);
				case "loud" -> context.getBean(Publisher.class).quiet(false);
				case "register" -> context.getBean(Handlers.class).register(words[1]);
				case "unregister" -> context.getBean(Handlers.class).unregister(words[1]);
				case "registered" -> "" + context.getBean(Handlers.class).registered.contains(words[1]);
				case "replay" -> Procedure.ofLast(Integer.parseInt(words[2]), words[1], context).run();
				case "end" -> {
					context.close();
					yield "ended";
				}
				default -> throw new IllegalArgumentException(question);
			};
		}
		catch (RuntimeException ex) {
			return "failed: " + ex;
		}
	}

	private static @Nullable InboxSnapshot inbox(ConfigurableApplicationContext context) {
		return context.getBean(SessionEngines.class).all().iterator().next().router().inbox();
	}

	private static long backlog(@Nullable InboxSnapshot inbox) {
		return (inbox != null)
				? inbox.unrouted() + inbox.routes().values().stream().mapToLong(RouteBacklog::messages).sum() : 0;
	}

	private static String letters(MqttDeadLetters letters, DeadLetterDirection direction) {
		StringBuilder numbers = new StringBuilder();
		String after = null;
		while (true) {
			List<DeadLetterMetadata> page = letters.list(DeadLetterFilter.ALL, after, 500);
			numbers.append(page.stream()
				.filter((metadata) -> metadata.direction() == direction)
				.map((metadata) -> letters.find(metadata.id()))
				.flatMap(Optional::stream)
				.map(DeadLetter::delivery)
				.map((delivery) -> new String(delivery.payload(), StandardCharsets.UTF_8) + " ")
				.collect(Collectors.joining()));
			if (page.size() < 500) {
				return numbers.toString();
			}
			after = page.get(page.size() - 1).id();
		}
	}

	@Bean
	@ConditionalOnProperty("chaos.database")
	DataSource dataSource(Environment environment) {
		PGSimpleDataSource dataSource = new PGSimpleDataSource();
		dataSource.setUrl(environment.getRequiredProperty("chaos.database"));
		dataSource.setUser("app");
		return dataSource;
	}

	@Bean
	@ConditionalOnProperty("chaos.database")
	PlatformTransactionManager transactionManager(DataSource dataSource) {
		return new JdbcTransactionManager(dataSource);
	}

	@Bean
	Handlers handlers(Environment environment, MqttRouteRegistry registry) {
		return new Handlers(Path.of(environment.getRequiredProperty("chaos.handled")), registry);
	}

	@Bean
	Publisher publisher(Environment environment, MqttOperations operations) {
		return new Publisher(Path.of(environment.getRequiredProperty("chaos.given")),
				new Numbers(Path.of(environment.getRequiredProperty("chaos.stored"))), operations,
				environment.getProperty("chaos.quiet", Boolean.class, false));
	}

	/**
	 * Does with each message what its {@link Kind} says.
	 */
	static final class Handlers {

		private final Path file;

		private final Numbers handled;

		private final Rows rows;

		private final Map<Long, Numbers> replayed = new ConcurrentHashMap<>();

		private final MqttRouteRegistry registry;

		private final Map<Integer, Integer> failures = new ConcurrentHashMap<>();

		private final ScheduledExecutorService others = Executors.newSingleThreadScheduledExecutor();

		final Set<String> registered = ConcurrentHashMap.newKeySet();

		Handlers(Path file, MqttRouteRegistry registry) {
			this.file = file;
			this.handled = new Numbers(file);
			this.rows = new Rows(file);
			this.registry = registry;
		}

		@MqttRoute(id = "plain", topic = "in/plain/+", qos = 2, concurrency = "4")
		@MqttRoute(id = "failing", topic = "in/failing/+", qos = 2)
		@MqttRoute(id = "left", topic = "in/left/+", qos = 2, onFailure = OnFailure.REDELIVER)
		@MqttRoute(id = "later", topic = "in/later/+", qos = 2, onFailure = OnFailure.RETRY_LATER)
		void handle(MqttDelivery delivery) {
			int number = number(delivery);
			int failures = this.failures.merge(number, 1, Integer::sum);
			if (failures <= Kind.failures(number)) {
				throw new IllegalStateException("Failure " + failures);
			}
			this.failures.remove(number);
			record(delivery);
		}

		@MqttRoute(id = "batch", topic = "in/batch/+", qos = 2, batchSize = "10", batchTimeout = "100ms")
		void handle(List<MqttDelivery> deliveries) {
			deliveries.forEach(this::record);
		}

		@MqttRoute(id = "async", topic = "in/async/+", qos = 2)
		CompletableFuture<Void> handleLater(MqttDelivery delivery) {
			int number = number(delivery);
			return CompletableFuture.runAsync(() -> record(delivery),
					(task) -> this.others.schedule(task, number % 7 * 10L, TimeUnit.MILLISECONDS));
		}

		private void record(MqttDelivery delivery) {
			this.rows.add(new Rows.Row(number(delivery), delivery.receivedAt().toEpochMilli()));
			long replay = StoredDelivery.of(delivery).replay();
			if (replay == 0) {
				this.handled.add(number(delivery));
				return;
			}
			// Makes the replay last long enough for a fault to hit it.
			World.pause(3);
			this.replayed.computeIfAbsent(replay, (absent) -> new Numbers(replayed(this.file, replay)))
				.add(number(delivery));
		}

		private static int number(MqttDelivery delivery) {
			return Integer.parseInt(new String(delivery.payload(), StandardCharsets.UTF_8));
		}

		String register(String guest) {
			this.registry
				.register(MqttRouteDefinition.builder(guest)
					.topic("in/guest/" + guest)
					.qos(2)
					.handler((delivery) -> record(delivery))
					.build())
				.thenRun(() -> this.registered.add(guest));
			return "asked";
		}

		String unregister(String guest) {
			this.registered.remove(guest);
			this.registry.unregister(guest);
			return "asked";
		}

	}

	/**
	 * Publishes durably, in a row that its next life continues. An ordinary publish
	 * follows each.
	 */
	static final class Publisher implements AutoCloseable {

		private final Numbers given;

		private final Numbers stored;

		private final MqttOperations operations;

		private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

		private volatile boolean quiet;

		private final Path givenFile;

		private int number;

		Publisher(Path given, Numbers stored, MqttOperations operations, boolean quiet) {
			this.quiet = quiet;
			this.givenFile = given;
			this.given = new Numbers(given);
			this.stored = stored;
			this.operations = operations;
			this.thread.scheduleWithFixedDelay(this::publish, 0, 50, TimeUnit.MILLISECONDS);
		}

		String quiet(boolean quiet) {
			this.quiet = quiet;
			return "" + quiet;
		}

		/** Makes 20 ordinary and 20 durable publishes, and throws if one fails. */
		String publishAndWait() {
			List<CompletableFuture<?>> publishes = new ArrayList<>();
			for (int i = 0; i < 20; i++) {
				publishes.add(this.operations.publish("uncounted", "ordinary"));
				publishes.add(this.operations.publishDurably("uncounted", "durable").published());
			}
			publishes.forEach(CompletableFuture::join);
			return publishes.size() + " published";
		}

		private void publish() {
			if (this.quiet) {
				return;
			}
			if (this.number == 0) {
				// Not at the start, since a standby begins while another process counts.
				this.number = Numbers.read(this.givenFile).size();
			}
			int next = ++this.number;
			this.given.add(next);
			try {
				this.operations
					.publishDurably(topic(next), Integer.toString(next),
							PublishOptions.builder().qos(Kind.qos(next)).build())
					.stored()
					.thenRun(() -> this.stored.add(next));
				this.operations.publish("uncounted", "ordinary");
			}
			catch (RuntimeException ex) {
				// It is not stored, and nobody counts on it.
			}
		}

		@Override
		public void close() {
			this.thread.shutdownNow();
		}

	}

}
