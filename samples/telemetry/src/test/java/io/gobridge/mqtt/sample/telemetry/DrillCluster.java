package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import tools.jackson.databind.JsonNode;

import org.springframework.core.io.ClassPathResource;
import org.springframework.web.client.RestClient;

import static io.gobridge.mqtt.sample.telemetry.ConsolePage.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Three processes of {@link DrillReplica} behind HAProxy, with Mosquitto and PostgreSQL
 * at their defaults. Logs are in {@code target/cluster}.
 */
final class DrillCluster implements AutoCloseable {

	private static final RestClient CLIENT = RestClient.create();

	private final Path folder = Path.of("target/cluster").toAbsolutePath();

	private final int brokerPort = FreePorts.next();

	private final List<Replica> replicas = List.of(new Replica("web1", FreePorts.next()),
			new Replica("web2", FreePorts.next()), new Replica("web3", FreePorts.next()));

	private final Map<Balancing, Integer> addresses = new EnumMap<>(Balancing.class);

	private final Map<String, Process> processes = new HashMap<>();

	private final PostgreSql database = new PostgreSql(FreePorts.next());

	DrillCluster() throws IOException {
		Files.createDirectories(this.folder);
	}

	void start() throws IOException {
		this.database.start();
		this.database.sql(new ClassPathResource("drill.sql").getContentAsString(StandardCharsets.UTF_8)).update();
		for (Replica replica : this.replicas) {
			// Each replica has its own database user, so that a single replica can be
			// locked out.
			this.database.sql("create user %s superuser".formatted(replica.name())).update();
		}
		launch("mosquitto", Program.command("mosquitto"), "-c",
				write("mosquitto.conf", "listener %d 127.0.0.1\nallow_anonymous true\n".formatted(this.brokerPort)));
		awaitPort(this.brokerPort);
		startReplicas();
		launch("haproxy", Program.command("haproxy"), "-db", "-f", write("haproxy.cfg", proxyConfiguration()));
		this.addresses.values().forEach(DrillCluster::awaitPort);
	}

	/**
	 * Returns HAProxy's configuration. It has no health checks, so a request may still be
	 * sent to a dead replica.
	 */
	private String proxyConfiguration() {
		StringBuilder configuration = new StringBuilder("""
				global
				  maxconn 200
				defaults
				  balance roundrobin
				  option redispatch 1
				  timeout connect 5s
				  timeout client 60s
				  timeout server 60s
				""");
		for (Balancing balancing : Balancing.values()) {
			this.addresses.put(balancing, FreePorts.next());
			configuration.append("listen %s\n  bind 127.0.0.1:%d\n  %s\n".formatted(balancing,
					this.addresses.get(balancing), balancing.settings));
			this.replicas.forEach((replica) -> configuration
				.append("  server %s 127.0.0.1:%d\n".formatted(replica.name(), replica.port())));
		}
		return configuration.toString();
	}

	/**
	 * Starts the replicas that are not running, and waits for a leader and two healthy
	 * standbys.
	 */
	void startReplicas() throws IOException {
		for (Replica replica : this.replicas) {
			if (!isAlive(replica)) {
				launch(replica.name(), Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
						"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MetaspaceSize=128m", "-cp",
						System.getProperty("java.class.path"), DrillReplica.class.getName(),
						"--spring.config.name=drill", "--drill.basic=true", "--server.port=" + replica.port(),
						"--gobridge.mqtt.url=" + brokerUrl(),
						"--spring.datasource.url=" + this.database.url(replica.name()),
						"--gobridge.mqtt.preset=replicated", "--gobridge.mqtt.jdbc.initialize-schema=always",
						"--gobridge.mqtt.inbox.retention=24h",
						"--gobridge.mqtt.store.path=" + this.folder.resolve(replica.name()),
						// Shortens the time after which a handler counts as stuck, which
						// is a minute by default.
						"--gobridge.mqtt.route.stuck-after=3s",
						// Makes dead letters at once. With isolate-failures, a route may
						// take the tests' failures for an outage, and keep the messages
						// waiting.
						"--gobridge.mqtt.route.isolate-failures=false");
			}
		}
		await().atMost(Duration.ofMinutes(3))
			.pollInterval(Duration.ofMillis(500))
			.ignoreExceptions()
			.untilAsserted(() -> assertThat(this.replicas).map(DrillCluster::session)
				.map((session) -> session.path("state").asString() + session.path("degraded"))
				.satisfies((states) -> assertThat(states).filteredOn("STANDBY[]"::equals).hasSize(2))
				.anyMatch((state) -> state.startsWith("ACTIVE")));
	}

	String brokerUrl() {
		return "tcp://127.0.0.1:" + this.brokerPort;
	}

	PostgreSql database() {
		return this.database;
	}

	int port(Balancing balancing) {
		return this.addresses.get(balancing);
	}

	List<Replica> replicas() {
		return this.replicas;
	}

	Replica leader() {
		return inState("ACTIVE");
	}

	Replica standby() {
		return inState("STANDBY");
	}

	private Replica inState(String state) {
		return await()
			.until(() -> this.replicas.stream()
				.filter((replica) -> isAlive(replica) && session(replica).path("state").asString().equals(state))
				.findFirst(), Optional::isPresent)
			.orElseThrow();
	}

	/** How many messages a route has handled on the leader. */
	long handled(String route) {
		return session(leader()).path("routes")
			.valueStream()
			.filter((entry) -> entry.path("id").asString().equals(route))
			.mapToLong((entry) -> entry.path("handled").asLong())
			.sum();
	}

	boolean isAlive(Replica replica) {
		return this.processes.containsKey(replica.name()) && this.processes.get(replica.name()).isAlive();
	}

	void kill(Replica replica) {
		this.processes.get(replica.name()).destroyForcibly().onExit().join();
	}

	void cutOff(Replica replica) {
		this.database.sql("alter user %s nologin".formatted(replica.name())).update();
		this.database.sql("select pg_terminate_backend(pid) from pg_stat_activity where usename = ?")
			.param(replica.name())
			.query()
			.listOfRows();
	}

	void reconnect(Replica replica) {
		this.database.sql("alter user %s login".formatted(replica.name())).update();
	}

	private static JsonNode session(Replica replica) {
		return CLIENT.get()
			.uri("http://127.0.0.1:{port}/actuator/mqtt/default", replica.port())
			.headers((headers) -> headers.setBasicAuth("reader", DrillApplication.PASSWORD))
			.retrieve()
			.body(JsonNode.class);
	}

	private String write(String name, String content) throws IOException {
		return Files.writeString(this.folder.resolve(name), content).toString();
	}

	private void launch(String name, String... command) throws IOException {
		this.processes.put(name,
				new ProcessBuilder(command).redirectErrorStream(true)
					.redirectOutput(Redirect.appendTo(this.folder.resolve(name + ".log").toFile()))
					.start());
	}

	private static void awaitPort(int port) {
		await().ignoreExceptions().untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
	}

	@Override
	public void close() throws IOException {
		this.processes.values().forEach((process) -> process.destroyForcibly().onExit().join());
		this.database.close();
	}

	record Replica(String name, int port) {
	}

	/** The ways in which HAProxy balances requests, each on its own port. */
	enum Balancing {

		EACH_REQUEST("mode http"),

		EACH_CONNECTION("mode tcp"),

		SESSION_TOKENS("mode http\n  http-request set-header " + DrillReplica.SESSION_TOKENS + " true");

		private final String settings;

		Balancing(String settings) {
			this.settings = settings;
		}

	}

}
