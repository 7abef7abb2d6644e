package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.harness.ChildProcess;

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/**
 * A leader and a standby of {@link BusyApplication}, with devices that never stop, and
 * the faults that can happen to them.
 */
final class BusyService {

	/** With fewer readings a second, a fault would leave hardly any backlog. */
	private static final int LOWEST_RATE = 30;

	private static final int HIGHEST_RATE = 100;

	private static final int CUSTOMERS = 40;

	private static final int DEVICES = CUSTOMERS * BusyApplication.LANES;

	private static final Duration SAMPLE = Duration.ofSeconds(5);

	private static final Duration RESTART = Duration.ofSeconds(10);

	/** Outlasts the leases, the socket timeout and the wait for the pool. */
	private static final Duration STALL = Duration.ofSeconds(35);

	final Event event;

	private final String preset;

	/** The readings a second. */
	private final int rate;

	private final StreamingPostgreSql database;

	private final PostgreSqlTap requests;

	private final TcpTap brokerLink;

	private final Metering service;

	private final PageVisitor visitor;

	BusyService(String preset, ResourceFixture test) {
		this.preset = preset;
		this.database = test.open(new StreamingPostgreSql());
		this.requests = test.open(new PostgreSqlTap(this.database.link.port()));
		// By default, Mosquitto forgets its sessions when it restarts.
		MosquittoBroker broker = test.open(MosquittoBroker.builder().persistent().start());
		this.brokerLink = test.open(TcpTap.unrecorded(broker.port()));
		ReceivedCommands commands = new ReceivedCommands(broker.port(), CUSTOMERS);
		this.service = test.open(new Metering("busy-" + preset, broker, this.database, commands.table));
		test.open(commands);
		this.service.application = BusyApplication.class;
		this.service.configuresBroker = false;
		this.service.engine = EngineVersion.chosen();
		this.service.connectTo(this.requests.url("postgres") + "&socketTimeout=30");
		this.service.deduplicated.jdbc()
			.execute("create table customer as select id, '%s' as url from generate_series(0, %d) as id"
				.formatted(this.brokerLink.url(), CUSTOMERS - 1));
		ChildProcess leader = start();
		await("the subscriptions of " + leader).until(() -> sessionsOf(leader) == CUSTOMERS);
		start();
		this.visitor = test.open(new PageVisitor(leader));
		Devices trial = test.open(Devices.onGateways(broker.port(), CUSTOMERS, DEVICES, 2 * HIGHEST_RATE, 0,
				() -> commands.count() + CUSTOMERS));
		this.rate = chooseRate(commands);
		trial.finish();
		Devices devices = test.open(Devices.unceasing(broker.port(), CUSTOMERS, DEVICES, this.rate, trial.next()));
		this.event = Event.beginWith(devices, preset + " under load", this.service);
	}

	/**
	 * Returns half of what the service handles while its devices wait for it, since it
	 * needs time to spare for a backlog. Those devices keep one reading for each customer
	 * on its way: a longer queue would share commits, and overstate a steady load.
	 */
	private int chooseRate(ReceivedCommands commands) {
		// The first readings load classes and warm up the compiler.
		await("the first commands").until(() -> commands.count() >= DEVICES);
		int before = commands.count();
		long begun = System.nanoTime();
		await("the end of the trial").until(() -> System.nanoTime() - begun >= SAMPLE.toNanos());
		long handled = Math.round((commands.count() - before) * 1e9 / (System.nanoTime() - begun));
		int rate = Math.clamp(handled / 2, LOWEST_RATE, HIGHEST_RATE);
		System.out.println(
				this.preset + " handled " + handled + " readings a second in a trial, so its devices send " + rate);
		return rate;
	}

	/** Starts a process, and returns once it answers. */
	private ChildProcess start() {
		ChildProcess process = this.service.start(Metering.ONLY, "gobridge.mqtt.preset=" + this.preset,
				"gobridge.mqtt.publish.outbox.store=jdbc",
				"gobridge.mqtt.store.path=" + this.service.logs.resolve("store"));
		process.ask("started");
		return process;
	}

	private static int sessionsOf(ChildProcess process) {
		return Integer.parseInt(process.ask("subscribed"));
	}

	/** Causes a fault, and returns when it has passed. */
	void suffer(Fault fault) throws IOException {
		Devices devices = this.event.devices;
		switch (fault) {
			case DATABASE_RESTART -> {
				this.database.primary().shutDown();
				devices.awaitReadingsOf(RESTART);
				this.database.primary().startAgain();
			}
			case DATABASE_FAILOVER -> failOver();
			case DATABASE_STALL -> this.database.primary().freezeDuring(() -> devices.awaitReadingsOf(STALL));
			case BROKER_RESTART -> {
				this.service.broker.stop();
				devices.awaitReadingsOf(RESTART);
				this.service.broker.start();
			}
			case LINK_PAUSE -> {
				this.brokerLink.stall();
				devices.awaitReadingsOf(STALL);
				this.brokerLink.resume();
			}
			case LEADER_KILL -> {
				Collections.max(this.service.running(), Comparator.comparing(BusyService::sessionsOf)).close();
				this.visitor.moveTo(this.service.running().get(0));
				start();
			}
		}
	}

	private void failOver() {
		this.database.catchUp();
		// Only an inbox in the database can notice lost commits, and repeat their
		// messages.
		if (this.preset.equals("replicated")) {
			this.database.holdReplication();
			this.event.devices.awaitReadingsOf(Duration.ofSeconds(2));
		}
		this.database.disconnect();
		this.event.devices.awaitReadingsOf(RESTART);
		this.database.promote();
		this.database.reconnect();
	}

	/** Watches the service for a few seconds. */
	Load measure() {
		int first = this.event.devices.next();
		int failedPages = this.visitor.failures();
		this.requests.recordWhile(() -> true);
		this.event.devices.awaitReadingsOf(SAMPLE);
		List<List<String>> requests = this.requests.requests();
		int end = this.event.devices.next();
		int backlog = Math.max(this.service.deduplicated.missing(0, end),
				askAll("backlog").stream().mapToInt(Integer::parseInt).sum());
		int outbox = this.service.deduplicated.jdbc()
			.queryForObject("select count(*) from GOBRIDGE_OUTBOX where STATE = 0", Integer.class);
		return new Load(this.rate, end - first, backlog, outbox, this.visitor.failures() - failedPages,
				this.requests.openConnections(), this.brokerLink.openConnections(),
				requests.stream().map((statements) -> String.join("; ", statements)).toList(), askAll("threads"),
				askAll("all problems"));
	}

	private List<String> askAll(String question) {
		return this.service.running()
			.stream()
			.flatMap((process) -> Stream.of(process.ask(question).split("\t")))
			.filter((part) -> !part.isEmpty())
			.toList();
	}

	enum Fault {

		DATABASE_RESTART, DATABASE_FAILOVER, DATABASE_STALL, BROKER_RESTART, LINK_PAUSE, LEADER_KILL

	}

}
