package io.gobridge.mqtt.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.Commands;
import io.gobridge.mqtt.harness.TestApplication;
import org.jspecify.annotations.Nullable;

/**
 * The application, its broker, the line between them, and those who count.
 */
public final class World implements AutoCloseable {

	private static final Path FAKETIME = Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1");

	static final int KEEP_ALIVE_SECONDS = 3;

	/**
	 * How long it may take until nothing is left to do once nothing is broken any more:
	 * the longest of the waits that the session makes, which are at most 30 s (a
	 * reconnect for messages that were left to the broker, a store that had failed), one
	 * after another, beside those of the settings.
	 */
	static final Duration PATIENCE = Duration.ofSeconds(Integer.getInteger("chaos.patience", 150));

	private final long start = System.nanoTime();

	private final Path folder;

	final TestBroker broker;

	private final BrokerKind kind;

	private final String protocol;

	final TcpTap tap;

	final Traffic traffic;

	/** A small disk for the store, if one can be mounted. */
	final boolean disk;

	final boolean clock = Files.exists(FAKETIME);

	final Mode mode;

	final boolean inbox;

	private final @Nullable String database;

	private final List<String> log = new ArrayList<>();

	/**
	 * Where, in what was handled, no QoS 2 message may come twice any more, or may again.
	 */
	private final Map<Integer, Boolean> exactlyOnce = new HashMap<>();

	private final Replays replays;

	private @Nullable ChildProcess application;

	private @Nullable String guest;

	private int guests;

	World(Path folder, BrokerKind kind, String protocol, int rate, @Nullable String database, Mode mode) {
		this.mode = mode;
		this.inbox = mode != Mode.BROKER;
		this.folder = folder;
		this.database = database;
		this.kind = kind;
		this.protocol = protocol;
		this.broker = (kind == BrokerKind.MOSQUITTO || kind == BrokerKind.MOSQUITTO_311) ? startMosquitto()
				: kind.start();
		this.tap = TcpTap.noisy(this.broker.port());
		this.traffic = new Traffic(this.broker.port(), rate, Kind.TOPICS, Kind::topic,
				(mode == Mode.PRESET) ? Kind::mixedQos : Kind::qos);
		this.replays = new Replays(folder.resolve("handled"), this.traffic.expiring);
		this.disk = mount(store());
		setClock("+0");
	}

	/**
	 * Its queue has no limit, since drops beyond one are a stated limit. It saves as by
	 * default, every half hour and when it stops: if it saved at each change, it would
	 * never catch up with a burst.
	 */
	public static MosquittoBroker startMosquitto() {
		return MosquittoBroker.builder()
			.persistent()
			.config("max_queued_messages 0", "autosave_on_changes false", "autosave_interval 1800")
			.start();
	}

	void start() {
		this.application = startApplication();
		awaitSettled("the start");
	}

	private Path store() {
		return this.folder.resolve("store");
	}

	private static boolean mount(Path disk) {
		try {
			Files.createDirectories(disk);
			Commands.run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString());
			return true;
		}
		catch (AssertionError ex) {
			System.out.println("chaos: no full disk is tried, as none can be mounted: " + ex.getMessage());
			return false;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Changes the clock of the application, within a second.
	 * @param offset by how much it is wrong, such as {@code -1d}
	 */
	void setClock(String offset) {
		write("clock", offset);
	}

	private void write(String name, String text) {
		try {
			Files.writeString(this.folder.resolve(name), text + "\n");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private ChildProcess startApplication(String... further) {
		// The inbox and the broker may both have what the last process had stored.
		this.exactlyOnce.put(handled().size(), !this.inbox);
		List<String> prefix = this.clock ? List.of("/usr/bin/env", "LD_PRELOAD=" + FAKETIME,
				"FAKETIME_TIMESTAMP_FILE=" + this.folder.resolve("clock"), "FAKETIME_CACHE_DURATION=1",
				// Only the time of day jumps, and waits stay as they are.
				"FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0") : List.of();
		List<String> properties = new ArrayList<>(List.of("chaos.handled=" + this.folder.resolve("handled"),
				"chaos.given=" + this.folder.resolve("given"), "chaos.stored=" + this.folder.resolve("stored"),
				"gobridge.mqtt.url=" + this.tap.url(), "gobridge.mqtt.client-id=chaos",
				"gobridge.mqtt.session.protocol=" + this.protocol, "gobridge.mqtt.store.path=" + store(),
				"gobridge.mqtt.dead-letter.max-records=1000000", "gobridge.mqtt.preset=none",
				"gobridge.mqtt." + this.mode.property,
				// Small segments, so that they are sealed, compacted and deleted.
				"gobridge.mqtt.inbox.max-size=1MB", "gobridge.mqtt.session.keep-alive=" + KEEP_ALIVE_SECONDS + "s",
				"gobridge.mqtt.session.connect-timeout=5s", "gobridge.mqtt.reconnect.initial-delay=100ms",
				"gobridge.mqtt.reconnect.max-delay=2s", "gobridge.mqtt.router.unmatched-grace=5s",
				"gobridge.mqtt.route.retry.max-retries=1", "gobridge.mqtt.route.retry.initial-interval=20ms",
				"gobridge.mqtt.route.retry-later.initial-interval=1s", "gobridge.mqtt.publish.timeout=5s"));
		if (this.kind == BrokerKind.ARTEMIS) {
			// Once a window was full, it may keep the rest of a backlog until the next
			// connection (docs/brokers.md).
			properties.add("gobridge.mqtt.session.receive-maximum=20000");
		}
		if (this.broker instanceof MosquittoBroker) {
			properties.add("gobridge.mqtt.session.broker-type=mosquitto");
		}
		if (this.mode == Mode.PRESET) {
			// Kept messages soon fill their share of the small inbox, and a jump of the
			// clock ends their retention.
			properties.add("gobridge.mqtt.inbox.retention=1h");
		}
		String store = "embedded";
		if (this.database != null) {
			store = "jdbc";
			properties.add("chaos.database=" + this.database);
		}
		properties.addAll(List.of("gobridge.mqtt.ledger.store=" + store, "gobridge.mqtt.dead-letter.store=" + store,
				"gobridge.mqtt.publish.outbox.store=" + store));
		properties.addAll(List.of(further));
		ChildProcess process = TestApplication.of(Application.class)
			.properties("management.endpoints.web.exposure.include=mqtt")
			.properties(properties)
			.fork(new ChildJvm().patience(Duration.ofMinutes(2))
				.prefix(prefix)
				.heap("192m")
				.collector("G1")
				.options("-Dio.netty.noUnsafe=false")
				.log(this.folder.resolve("application.log")));
		try {
			process.ask("started");
			return process;
		}
		catch (RuntimeException ex) {
			process.kill();
			throw ex;
		}
	}

	ChildProcess application() {
		return Objects.requireNonNull(this.application, "Not started");
	}

	/** SIGKILL, and a new process. */
	void restartApplication() {
		application().close();
		this.application = startApplication();
		if (this.guest != null) {
			application().ask("register " + this.guest);
		}
	}

	/**
	 * Ends the process as a deployment does, and starts a new one.
	 */
	void redeploy() {
		application().ask("end");
		restartApplication();
	}

	/**
	 * Starts a standby, which takes over when the active process ends.
	 * @param orderly whether that is told to end, or killed
	 */
	void handOver(boolean orderly) {
		handOver(orderly, () -> {
		});
	}

	/**
	 * Hands over like {@link #handOver(boolean)}.
	 * @param last runs with the active process, just before that ends
	 */
	void handOver(boolean orderly, Runnable last) {
		ChildProcess former = application();
		try (former) {
			this.application = startApplication("chaos.quiet=true");
			String status = application().ask("status");
			if (!status.startsWith("SessionDescription[state=STANDBY,")) {
				throw new AssertionError("The second process is no standby: " + status);
			}
			if (this.guest != null) {
				application().ask("register " + this.guest);
			}
			ChildProcess standby = application();
			this.application = former;
			try {
				last.run();
			}
			finally {
				this.application = standby;
			}
			if (orderly) {
				former.ask("end");
			}
		}
		application().ask("loud");
	}

	/** Repairs the last seconds of a route. A fault may make the application refuse. */
	void replay(Kind route, int seconds) {
		String answer = application().ask("replay " + route.name().toLowerCase(Locale.ROOT) + " " + seconds);
		log("replay of " + route + ": " + answer);
		this.replays.add(route, answer);
	}

	/** Faults may stop every later repair, but one without faults must work. */
	void repairWithoutFaults() {
		await("the start", () -> {
			flowWithExpiries();
			pause(Traffic.EXPIRY_SECONDS * 1000L);
			replay(Kind.PLAIN, 10);
			return this.replays.hasDeletedRows(!this.traffic.expiring.isEmpty()) ? "" : "No repair has deleted a row";
		});
	}

	/** Repairs the whole run, of which the small inbox has usually evicted the start. */
	void repairAll() {
		replay(Kind.PLAIN, (int) Duration.ofNanos(System.nanoTime() - this.start).toSeconds());
		awaitSettled("the repair of all rows");
	}

	/**
	 * Another route takes the place of the one that was registered at run time.
	 */
	void changeGuests() {
		if (this.guest != null) {
			application().ask("unregister " + this.guest);
		}
		this.guests++;
		this.guest = "guest" + this.guests;
		application().ask("register " + this.guest);
	}

	/**
	 * Publishes to the new route as soon as the broker has its subscription.
	 */
	void welcomeGuests() {
		if (this.guest != null && Boolean.parseBoolean(application().ask("registered " + this.guest))) {
			this.traffic.invite(this.guest);
		}
	}

	void log(String text) {
		String line = "%6.1f s  %s".formatted((System.nanoTime() - this.start) / 1e9, text);
		this.log.add(line);
		System.out.println("chaos: " + line);
	}

	public static void pause(long millis) {
		long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
		for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
			LockSupport.parkNanos(left);
		}
	}

	/**
	 * Lets nobody publish any more, and waits until everything that was promised has been
	 * kept, with nothing broken.
	 */
	void awaitSettled(String after) {
		this.traffic.invite(null);
		this.traffic.pause();
		application().ask("quiet");
		long begin = System.nanoTime();
		await(after, this::open);
		if (this.inbox) {
			// A kill before the next checkpoint would bring back a backlog for the guest
			// that leaves now, and that waits for an operator.
			pause(1_000);
		}
		this.exactlyOnce.put(handled().size(), true);
		log("settled %.1f s after %s".formatted((System.nanoTime() - begin) / 1e9, after));
	}

	/** Everybody publishes. */
	void flow() {
		application().ask("loud");
		this.traffic.resume();
	}

	/**
	 * Everybody publishes, and the first messages have an expiry if repairs can meet
	 * them. No fault may keep those at the broker, which must drop nothing.
	 */
	void flowWithExpiries() {
		flow();
		if (this.mode == Mode.PRESET && this.protocol.equals("5")) {
			int wanted = this.traffic.expireNext(2 * Kind.TOPICS);
			await("publishing", () -> {
				Set<String> came = this.tap.noise().spans(Direction.TO_CLIENT).keySet();
				return (this.traffic.expiring.stream().map(String::valueOf).filter(came::contains).count() >= wanted)
						? "" : "A message with an expiry has not come";
			});
		}
	}

	private void await(String after, Supplier<String> missing) {
		long begin = System.nanoTime();
		for (String open = missing.get(); !open.isEmpty(); open = missing.get()) {
			if (System.nanoTime() - begin > PATIENCE.toNanos()) {
				throw new AssertionError(report(after, open));
			}
			pause(250);
		}
	}

	/**
	 * Ends the broker at once. Mosquitto confirms before it writes, which it does every
	 * half an hour as it is installed. So it is asked to write, and then killed while it
	 * delivers what waited: it will have forgotten how far it had come, and nothing that
	 * it had promised.
	 * @param after how many milliseconds it has for that
	 */
	void killBroker(int after) {
		if (this.broker instanceof MosquittoBroker mosquitto) {
			application().ask("quiet");
			await("publishing", this::unsent);
			this.tap.hold(Direction.TO_CLIENT);
			pause(500);
			this.traffic.pause();
			await("publishing", this.traffic::open);
			mosquitto.save();
			this.tap.release(Direction.TO_CLIENT);
			pause(after);
		}
		// What has become of a message is not on its disk at once.
		this.exactlyOnce.put(handled().size(), false);
		this.broker.kill();
	}

	/** What is not done yet. */
	private String open() {
		String open = this.traffic.open();
		if (open.isEmpty()) {
			Set<Integer> unhandled = unhandled();
			open = unhandled.isEmpty() ? unsent() : "Not handled: " + head(unhandled);
		}
		if (open.isEmpty()) {
			String status = application().ask("status");
			open = (status.startsWith("SessionDescription[state=ACTIVE,") && status.contains("[unsettled=0,")) ? ""
					: "The session is not at rest";
		}
		if (open.isEmpty() && !application().ask("backlog").equals("0")) {
			open = "The inbox is not empty";
		}
		return open.isEmpty() ? this.replays.problems() : open;
	}

	/** What was promised, and is neither handled nor kept. */
	private Set<Integer> unhandled() {
		Set<Integer> missing = new TreeSet<>(this.traffic.promised.keySet());
		missing.removeAll(new HashSet<>(handled()));
		if (!missing.isEmpty()) {
			missing.removeAll(deadLetters());
		}
		return missing;
	}

	private String unsent() {
		Set<Integer> unsent = new TreeSet<>(Numbers.read(this.folder.resolve("stored")));
		unsent.removeAll(arrived());
		if (!unsent.isEmpty()) {
			return "Stored to be published and not received: " + head(unsent);
		}
		return application().ask("status").contains("Outbox[records=0,") ? "" : "The outbox is not empty";
	}

	private static String head(Set<Integer> numbers) {
		return numbers.size() + ": "
				+ numbers.stream().limit(20).map(String::valueOf).collect(Collectors.joining(", "));
	}

	private List<Integer> handled() {
		return Numbers.read(this.folder.resolve("handled"));
	}

	private Set<Integer> deadLetters() {
		String letters = application().ask("letters");
		if (letters.startsWith("failed")) {
			return Set.of();
		}
		return Arrays.stream(letters.split(" "))
			.filter((number) -> !number.isEmpty())
			.map(Integer::valueOf)
			.collect(Collectors.toSet());
	}

	private Set<Integer> arrived() {
		return this.traffic.received()
			.stream()
			.map(TestClient.Received::payload)
			.map(Integer::valueOf)
			.collect(Collectors.toSet());
	}

	Verdict verdict() {
		return new Verdict(handled(), this.exactlyOnce, this.traffic, this.tap.noise());
	}

	/** What a reader needs to find out why. */
	private String report(String after, String open) {
		String packets = unhandled().stream()
			.limit(3)
			.map((number) -> number + " on " + this.traffic.topics.get(number) + ":\n"
					+ String.join("\n", this.tap.noise().story(number.toString())))
			.collect(Collectors.joining("\n"));
		String threads = Arrays.stream(application().threads().split("\n\n"))
			.filter((thread) -> thread.contains("gobridge"))
			.collect(Collectors.joining("\n\n"));
		return String.join("\n\n", "%s, %d s after %s".formatted(open, PATIENCE.toSeconds(), after),
				String.join("\n", this.log), packets, application().ask("status"), application().ask("inbox"),
				applicationLog(), threads);
	}

	/** The drops that any process has reported, although the queue has no limit. */
	List<String> reportedDrops() {
		return loggedLines().stream().filter((line) -> line.contains(Runbook.BROKER_DROPPED.toString())).toList();
	}

	/** Its last lines. */
	private String applicationLog() {
		List<String> lines = loggedLines();
		return String.join("\n", lines.subList(Math.max(0, lines.size() - 60), lines.size()));
	}

	private List<String> loggedLines() {
		try {
			return Files.readAllLines(this.folder.resolve("application.log"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * What became of all that the broker had confirmed, and of what it had taken over.
	 */
	String summary() {
		List<Integer> handled = handled();
		Set<Integer> unhandled = new HashSet<>(this.traffic.promised.keySet());
		handled.forEach(unhandled::remove);
		int lost = unhandled().size();
		int sent = this.traffic.promised.size();
		int stored = Numbers.read(this.folder.resolve("stored")).size();
		return ("%d sent, %d handled, %d kept as dead letters, %d lost, %d handled twice, %d overtaken at the broker; "
				+ "%d published, %d received twice; %s")
			.formatted(sent, sent - unhandled.size(), unhandled.size() - lost, lost,
					handled.size() - new HashSet<>(handled).size(), verdict().overtaken(), stored,
					this.traffic.received().size() - arrived().size(), this.replays);
	}

	@Override
	public void close() {
		this.traffic.close();
		if (this.application != null) {
			this.application.close();
		}
		this.tap.close();
		this.tap.noise().write(this.folder.resolve("packets"));
		this.broker.close();
		if (this.disk) {
			Commands.run("umount", store().toString());
		}
	}

}
