package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import io.gobridge.mqtt.benchmarks.ForwardingTrack.Bridge;
import io.gobridge.mqtt.benchmarks.RateRounds.Target;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.FileSystemUtils;

/**
 * Measures the jar of the Kafka sample: its bridge against one written by hand, and three
 * of its workers against one. The options are described in {@code README.md}.
 */
final class KafkaComparison {

	static final int DEVICES = 1000;

	private static final String BRIDGES = "From Mosquitto to Kafka";

	private static final String WORKERS = "From Kafka to PostgreSQL";

	private final Options.Reader options = new Options.Reader(System.getProperties());

	private final Path sample = Path.of(this.options.text("kafka.sample", ""));

	private final List<String> jvmArguments = new ArrayList<>(List.of("-Xms512m", "-Xmx512m"));

	/**
	 * The processes and clients to close after each comparison, in reverse order of
	 * creation.
	 */
	private final Deque<AutoCloseable> running = new ArrayDeque<>();

	private final Testbed testbed;

	private final RateRounds rounds;

	private final KafkaServer kafka;

	private KafkaComparison(Testbed testbed, KafkaServer kafka) {
		this.testbed = testbed;
		this.rounds = new RateRounds(testbed);
		this.kafka = kafka;
		this.jvmArguments.addAll(testbed.options().applicationArguments());
	}

	public static void main(String[] args) throws Exception {
		EndToEndOptions options = EndToEndOptions.from(System.getProperties());
		Path directory = Files.createTempDirectory("gobridge-kafka");
		try (PostgreSql database = new PostgreSql();
				KafkaServer kafka = new KafkaServer(directory, List.of("-Xms1g", "-Xmx1g"))) {
			Testbed testbed = new Testbed(options, database, directory, System.out, System.err);
			testbed.note("Logs and stores are in %s", directory);
			testbed.print("Java %s, %s, PostgreSQL %s, %d processors", Runtime.version(),
					SideBySide.jar(KafkaProducer.class), database.version(),
					Runtime.getRuntime().availableProcessors());
			new KafkaComparison(testbed, kafka).run();
		}
		if (!options.keep()) {
			FileSystemUtils.deleteRecursively(directory);
		}
	}

	private void run() throws Exception {
		List<String> parts = List.of(this.options.text("kafka.parts", "bridges,workers").split(","));
		if (!List.of("bridges", "workers").containsAll(parts)) {
			throw new IllegalArgumentException("Set bench.kafka.parts to bridges, workers or both");
		}
		for (String part : parts) {
			try {
				if (part.equals("bridges")) {
					compareBridges();
				}
				else {
					compareWorkers();
				}
			}
			finally {
				while (!this.running.isEmpty()) {
					this.running.pop().close();
				}
			}
		}
		this.rounds.printTargets(List.of(new Target(BRIDGES, "gobridge, best window", "hivemq, best window", 100),
				new Target(WORKERS, "three-at-5ms", "one-at-5ms", 250)));
	}

	private void compareBridges() throws Exception {
		List<Integer> windows = Options.Reader.numbers(this.options.text("kafka.windows", "2000,10000,50000"));
		Bridge byHand = startBridge("hivemq", HandWrittenBridge.READY, (port) -> JavaProcess
			.mainClass(HandWrittenBridge.class.getName(), Integer.toString(port), this.kafka.address(), "hivemq"));
		List<Track> tracks = new ArrayList<>();
		for (int window : windows) {
			String name = "gobridge-" + window;
			Bridge bridge = startBridge(name, "is ACTIVE",
					(port) -> sample("bridge", name, "--gobridge.mqtt.url=mqtt://127.0.0.1:" + port, "--server.port=0",
							"--gobridge.mqtt.store.path=" + this.testbed.newDirectory(name),
							"--gobridge.mqtt.session.receive-maximum=" + window));
			tracks.add(new ForwardingTrack(name, bridge, this.kafka, window));
			tracks.add(new ForwardingTrack("hivemq-" + window, byHand, this.kafka, window));
		}
		this.rounds.compare(BRIDGES, "Records", tracks);
		for (String client : List.of("gobridge", "hivemq")) {
			this.rounds.addFastest(BRIDGES, client + ", best window",
					windows.stream().map((window) -> client + "-" + window).toList());
		}
	}

	private Bridge startBridge(String name, String ready, BridgeProgram program) throws Exception {
		this.kafka.createTopic(name);
		Mosquitto broker = keep(
				Mosquitto.start(List.of(Setup.RAISED_QUEUE, "log_dest none"), ProcessBuilder.Redirect.DISCARD));
		JavaProcess process = start(name, program.forBroker(broker.port()));
		process.awaitLog(ready);
		return new Bridge(process, broker, keep(new ReadingPublisher(broker.port())), name);
	}

	private void compareWorkers() throws Exception {
		Producer<String, byte[]> producer = keep(
				new KafkaProducer<>(this.kafka.clientSettings(), new StringSerializer(), new ByteArraySerializer()));
		this.rounds.compare(WORKERS, "Rows", List.of(startWorkers("one-at-5ms", 1, 5, producer),
				startWorkers("three-at-5ms", 3, 5, producer), startWorkers("one-at-0ms", 1, 0, producer)));
	}

	private Track startWorkers(String name, int count, int delay, Producer<String, byte[]> producer) throws Exception {
		this.kafka.createTopic(name);
		String url = this.testbed.database().createDatabase();
		SingleConnectionDataSource connection = new SingleConnectionDataSource(url, true);
		this.running.push(connection::destroy);
		List<JavaProcess> workers = new ArrayList<>();
		for (int number = 1; number <= count; number++) {
			JavaProcess worker = start(name + "-" + number,
					sample("worker", name, "--spring.datasource.url=" + url, "--spring.sql.init.mode=always",
							"--spring.kafka.consumer.group-id=" + name, "--worker.delay=" + delay + "ms"));
			worker.awaitLog("partitions assigned");
			workers.add(worker);
		}
		Await.until("the partitions of " + name, () -> this.kafka.workers(name) == count);
		return new WorkersTrack(name, producer, new JdbcTemplate(connection), workers, this.kafka,
				this.testbed.database());
	}

	private List<String> sample(String profile, String topic, String... properties) {
		List<String> program = new ArrayList<>(
				List.of("-jar", this.sample.toString(), "--spring.profiles.active=" + profile, "--bridge.to=" + topic,
						"--spring.kafka.bootstrap-servers=" + this.kafka.address()));
		program.addAll(List.of(properties));
		return program;
	}

	private JavaProcess start(String name, List<String> program) throws IOException {
		List<String> arguments = this.jvmArguments.stream()
			.map((argument) -> argument.replace("{dir}", this.testbed.directory().toString()))
			.toList();
		return keep(new JavaProcess(this.testbed.directory().resolve(name + ".log"), arguments, program));
	}

	private <T extends AutoCloseable> T keep(T resource) {
		this.running.push(resource);
		return resource;
	}

	private interface BridgeProgram {

		List<String> forBroker(int port) throws IOException;

	}

}
