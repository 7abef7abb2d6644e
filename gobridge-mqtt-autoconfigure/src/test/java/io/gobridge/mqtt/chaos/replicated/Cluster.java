package io.gobridge.mqtt.chaos.replicated;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.application.replicas.EngineVersion;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Noise;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.chaos.World;
import io.gobridge.mqtt.chaos.replicated.History.LeaseChange;
import io.gobridge.mqtt.chaos.replicated.History.LeaseState;
import io.gobridge.mqtt.chaos.replicated.Step.Role;
import io.gobridge.mqtt.chaos.replicated.Step.Server;
import io.gobridge.mqtt.harness.ChildProcess;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * The broker, databases and replicas of one chaos round. It polls the lease table, which
 * names each session's leader, and records the changes. Thread-safe.
 */
final class Cluster implements AutoCloseable {

	private static final Duration BROKER_SLOWNESS = Duration.ofMillis(300);

	final Setup setup;

	final MosquittoBroker broker;

	/** The packets between the broker and all replicas. */
	final Noise packets = new Noise();

	final Database application;

	final Database inbox;

	/** All replicas started so far, including those that have ended. */
	final List<ReplicaProcess> replicas = new CopyOnWriteArrayList<>();

	final Queue<LeaseChange> leaseChanges = new ConcurrentLinkedQueue<>();

	private final Map<String, LeaseState> leases = new ConcurrentHashMap<>();

	private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor();

	private final Path logs;

	/**
	 * The connection that reads the leases. Only the thread of {@link #watch} uses it.
	 */
	private SingleConnectionDataSource connection;

	Cluster(Schedule schedule, Path logs) {
		this.setup = schedule.setup();
		this.logs = logs;
		this.broker = World.startMosquitto();
		boolean one = this.setup.databases() == 1;
		Set<Server> failing = schedule.steps()
			.stream()
			.filter((step) -> step.action().isFailover())
			.map((step) -> one ? Server.DATABASE : step.server())
			.collect(Collectors.toSet());
		this.application = new Database(this.setup, true, one, failing.contains(Server.DATABASE));
		this.inbox = one ? this.application : new Database(this.setup, false, true, failing.contains(Server.INBOX));
		this.watch.scheduleWithFixedDelay(this::readLeases, 0, 50, TimeUnit.MILLISECONDS);
	}

	Database database(Server server) {
		return (server == Server.INBOX) ? this.inbox : this.application;
	}

	private void readLeases() {
		long now = System.currentTimeMillis();
		try {
			if (this.connection == null) {
				this.connection = new SingleConnectionDataSource(this.inbox.jdbc().getDataSource().getConnection(),
						true);
			}
			this.inbox.leases(new JdbcTemplate(this.connection)).forEach((session, state) -> {
				if (!state.equals(this.leases.put(session, state))) {
					this.leaseChanges.add(new LeaseChange(now, session, state));
				}
			});
		}
		catch (SQLException | DataAccessException ex) {
			// The database is down, or has no tables yet.
			if (this.connection != null) {
				this.connection.destroy();
				this.connection = null;
			}
		}
	}

	/**
	 * Starts a replica, and does not wait for it. It reaches each server through its own
	 * {@link Link}, a proxy that can inject network faults.
	 */
	synchronized ReplicaProcess start(EngineVersion engine) {
		String name = "r" + this.replicas.size();
		Link toBroker = new Link(TcpTap.noisy(this.broker.port(), this.packets), BROKER_SLOWNESS);
		Link toApplication = this.application.newLink();
		Link toInbox = (this.inbox != this.application) ? this.inbox.newLink() : toApplication;
		ChildProcess process = MeterApplication.describe(this.setup)
			.properties("member=" + name, "spring.datasource.url=" + this.application.url(toApplication))
			.mqtt("preset=replicated", "store.path=" + this.logs.resolve(name))
			.mqtt(keys(toBroker, toInbox))
			.fork(engine.jvm().log(this.logs.resolve(name + ".log")));
		ReplicaProcess replica = new ReplicaProcess(name,
				Map.of(Server.BROKER, toBroker, Server.DATABASE, toApplication, Server.INBOX, toInbox), process);
		this.replicas.add(replica);
		return replica;
	}

	private List<String> keys(Link toBroker, Link toInbox) {
		List<String> keys = new ArrayList<>(List.of("jdbc.initialize-schema=always", "publish.outbox.store=jdbc"));
		if (this.inbox != this.application) {
			keys.add("jdbc.url=" + this.inbox.url(toInbox));
		}
		if (this.setup.retention() > 0) {
			keys.add("inbox.retention=" + this.setup.retention() + "s");
		}
		for (String session : this.setup.configuredSessions()) {
			String prefix = session.equals("default") ? "" : "sessions." + session + ".";
			keys.add(prefix + "url=mqtt://127.0.0.1:" + toBroker.port());
			keys.add(prefix + "client-id=" + Setup.clientId(session));
			// Each replica reaches the broker through another proxy port, so a cluster-id
			// must tell them that it is the same broker.
			keys.add(prefix + "cluster-id=broker");
			keys.add(prefix + "session.broker-type=mosquitto");
			if (this.setup.provided()) {
				// Shortens how long a message waits for a matching route, so that an
				// outage of the route provider can last longer than that. It also speeds
				// up the removal of old topic filters, during which a session is not
				// healthy.
				keys.add(prefix + "router.unmatched-grace=5s");
				continue;
			}
			String route = "routes." + session + ".";
			keys.add(route + "concurrency=" + this.setup.concurrency());
			if (this.setup.deduplicate()) {
				keys.add(route + "deduplicate-by=payload");
			}
			if (this.setup.handler().equals("shared")) {
				keys.add(route + "transaction-size=20");
			}
		}
		if (this.setup.provided()) {
			// Fewer than a route may have, so that its lanes wait for turns.
			keys.add("max-busy-lanes=2");
		}
		return keys;
	}

	List<ReplicaProcess> serving() {
		return this.replicas.stream().filter(ReplicaProcess::isServing).toList();
	}

	/**
	 * Returns a serving replica, preferably in the given role, or {@code null} if none is
	 * serving.
	 */
	ReplicaProcess find(Role role) {
		return serving().stream()
			.min(Comparator.comparing((replica) -> leads(replica) != (role == Role.LEADER)))
			.orElse(null);
	}

	/** Whether the replica held the default session's lease at the last poll. */
	boolean leads(ReplicaProcess replica) {
		LeaseState lease = this.leases.get("default");
		return lease != null && replica.holder().equals(lease.holder());
	}

	@Override
	public void close() {
		this.watch.shutdownNow();
		this.replicas.forEach(ReplicaProcess::close);
		Stream.of(this.application, this.inbox).distinct().forEach(Database::close);
		this.broker.close();
	}

}
