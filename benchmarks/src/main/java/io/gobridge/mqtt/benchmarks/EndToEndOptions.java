package io.gobridge.mqtt.benchmarks;

import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.util.StringUtils;

/**
 * The options of an end-to-end run, read from properties that begin with {@code bench.}.
 *
 * @param common the options shared with the {@link SideBySide} benchmark
 * @param parts the parts to run
 * @param contenders the names of the setups and JDBC loops to measure
 * @param scale the factor for the durations of events such as outages and bursts
 * @param kills how often each application is killed
 * @param deployments how many consecutive deployments are run to measure the time without
 * a connection
 * @param patience how long to wait for rows after the last reading was published
 * @param peerWindows the Receive Maximum values that the clients other than GoBridge try
 * when all devices publish at once
 * @param delay the round trip to a distant database, while rows are measured
 * @param intakeDelay the round trip to a distant database, while acknowledgements are
 * measured
 * @param storedKeys how many de-duplication keys a large table has
 * @param backlog how long the backlog grows
 * @param backlogIngest the route that gets the backlog
 * @param takeoverBacklog how many messages wait when a replica takes over
 * @param kept how many handled messages an inbox keeps
 * @param growth how long the size of a replica's tables is watched
 * @param requests how often each request through a standby is timed
 * @param routes the numbers of provided routes to measure
 * @param sessions the numbers of provided sessions to measure
 * @param devices how many devices have a route each, or share a wildcard route
 * @param busyRoutes the number of routes of the busy session
 * @param applicationArguments further arguments of the applications' JVMs
 * @param keep whether logs and stores are kept after a successful run
 * @param baseline the jar of another build to compare rows with, or empty
 */
record EndToEndOptions(Options common, Set<Part> parts, List<String> contenders, double scale, int kills,
		int deployments, Duration patience, List<Integer> peerWindows, Duration delay, Duration intakeDelay,
		int storedKeys, Duration backlog, Ingest backlogIngest, int takeoverBacklog, int kept, Duration growth,
		int requests, List<Integer> routes, List<Integer> sessions, int devices, int busyRoutes,
		List<String> applicationArguments, boolean keep, String baseline) {

	static EndToEndOptions from(Properties properties) {
		Options common = Options.from(properties);
		Options.Reader reader = new Options.Reader(properties);
		Set<Part> parts = EnumSet.noneOf(Part.class);
		for (String name : reader.text("parts", "all").split(",")) {
			parts.addAll(Part.named(name.strip()));
		}
		List<String> names = Stream.concat(Setup.ALL.stream().map(Setup::name), JdbcLoop.names(Ingest.ROW).stream())
			.toList();
		return new EndToEndOptions(common, parts, common.choose(names, Function.identity()),
				Double.parseDouble(reader.text("scale", "1")), reader.number("kills", 3),
				reader.number("deployments", 20), reader.seconds("patience", 5),
				Options.Reader.numbers(reader.text("at-once.windows", Integer.toString(Setup.WIDE_WINDOW))),
				reader.millis("delay", 1), reader.millis("intake.delay", 20), reader.number("stored-keys", 10_000_000),
				reader.seconds("backlog.seconds", 600),
				Ingest.valueOf(reader.text("backlog.route", "batch").toUpperCase(Locale.ROOT)),
				reader.number("takeover.messages", 500_000), reader.number("kept", 1_000_000),
				reader.seconds("growth.seconds", 1800), reader.number("requests", 20),
				Options.Reader.numbers(reader.text("routes", "1000,3000,10000")),
				Options.Reader.numbers(reader.text("sessions", "20,200")), reader.number("devices", 5000),
				reader.number("busy-session.routes", 1000),
				List.of(StringUtils.tokenizeToStringArray(reader.text("app.args", ""), " ")),
				Boolean.parseBoolean(reader.text("keep", "false")), reader.text("baseline", ""));
	}

	String classPath(Setup setup) throws IOException {
		String classPath = setup.isBaseline() ? BaselineComparison.classPathWith(this.baseline)
				: System.getProperty("java.class.path");
		// Only setups with endpoints get the web jars, since their presence alone adds
		// meters and start-up time. Maven lists the jars in this file; tests have them on
		// the class path anyway.
		Resource web = new ClassPathResource("web-classpath.txt");
		return (setup.hasEndpoints() && web.exists())
				? classPath + File.pathSeparator + web.getContentAsString(StandardCharsets.UTF_8) : classPath;
	}

	/** Returns the setup, and its twin on the baseline if there is one. */
	List<Setup> withBaseline(Setup setup) {
		return this.baseline.isEmpty() ? List.of(setup) : List.of(setup, setup.baseline());
	}

	boolean includes(String contender) {
		return this.contenders.contains(contender);
	}

	/** Applies the scale to the duration of an event. */
	long scaledMillis(int seconds) {
		return Math.round(seconds * 1000 * this.scale);
	}

	/** Returns the scaled duration of an event in seconds, for a title. */
	String scaledSeconds(int seconds) {
		return BigDecimal.valueOf(scaledMillis(seconds), 3).stripTrailingZeros().toPlainString();
	}

	/**
	 * The parts of the benchmark. {@code bench.parts} selects a part by its name or its
	 * group.
	 */
	enum Part {

		OUTAGE("events"), BURST("events"), AT_ONCE("events"), PAUSE("events"), KILLS("events"), QOS0("events"),
		DEPLOYMENT("events"), METERS("events"), LEADER("events"), TAKEOVER("replicas"), GROWTH("replicas"),
		CONSOLES("replicas"), GAP("gaps"), SHARED_GAP("gaps"), FLEET_CONSTRAINT("fleet"), FLEET_EXCEPTION("fleet"),
		ROW("rates"), BATCH("rates"), INTAKE("rates"), DISTANT_ROW("distant"), DISTANT_BATCH("distant"),
		DISTANT_INTAKE("distant"), KEYS("keys"), ROUTES("routes"), SESSIONS("sessions"), BUSY_ROUTES("busy"),
		BUSY_SESSION("busy"), BACKLOG("backlog"), RETENTION("retention"), BULK("bulk"), SLOW_SYNC("slow-sync");

		private final String group;

		Part(String group) {
			this.group = group;
		}

		private String id() {
			return name().toLowerCase(Locale.ROOT).replace('_', '-');
		}

		private static List<Part> named(String name) {
			List<Part> parts = Stream.of(values())
				.filter((part) -> name.equals("all") || name.equals(part.group) || name.equalsIgnoreCase(part.id()))
				.toList();
			if (parts.isEmpty()) {
				throw new IllegalArgumentException(
						"There is no part '%s'. Set bench.parts to all, events, gaps, fleet, rates, distant, busy, replicas or some of %s"
							.formatted(name, Stream.of(values()).map(Part::id).toList()));
			}
			return parts;
		}

	}

}
