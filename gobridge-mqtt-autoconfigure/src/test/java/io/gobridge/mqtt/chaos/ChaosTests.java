package io.gobridge.mqtt.chaos;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.application.replicas.EngineVersion;
import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.chaos.replicated.Round;
import io.gobridge.mqtt.chaos.replicated.Totals;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.TestDatabase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.ds.PGSimpleDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Whatever breaks, no message is lost, and everything continues by itself once nothing is
 * broken any more. The same {@code -Dchaos.seed} brings the same faults in the same
 * order; what they hit depends on the machine. {@code -Dchaos.minutes} says for how long:
 * half of it without the inbox and half with the preset, unless {@code -Dchaos.inbox} or
 * {@code -Dchaos.preset} chooses. {@code -Dchaos.replicated=true} adds rounds of
 * overlapping faults on replicas.
 */
@Tag("slow")
@Tag("chaos")
@Timeout(7200)
class ChaosTests {

	private static final BrokerKind BROKER = BrokerKind
		.valueOf(System.getProperty("chaos.broker", "mosquitto").toUpperCase(Locale.ROOT));

	/** The version of MQTT. */
	private static final String PROTOCOL = System.getProperty("chaos.protocol", "5");

	/** Of each run. */
	private static final double MINUTES = Double.parseDouble(System.getProperty("chaos.minutes", "2")) / modes().size();

	private static final long SEED = Long.getLong("chaos.seed", new Random().nextInt(1_000_000));

	/** Messages a second. */
	private static final int RATE = Integer.getInteger("chaos.rate", 100);

	/** Only faults whose names contain this. */
	private static final String FAULTS = System.getProperty("chaos.faults", "");

	@TempDir(cleanup = CleanupMode.ON_SUCCESS)
	Path folder;

	static List<Mode> modes() {
		if (Boolean.getBoolean("chaos.preset")) {
			return List.of(Mode.PRESET);
		}
		if (System.getProperty("chaos.inbox") != null) {
			return List.of(Boolean.getBoolean("chaos.inbox") ? Mode.INBOX : Mode.BROKER);
		}
		return List.of(Mode.BROKER, (System.getProperty("chaos.preset") != null) ? Mode.INBOX : Mode.PRESET);
	}

	@ParameterizedTest(name = "{0}")
	@MethodSource("modes")
	void nothingIsLost(Mode mode) {
		assumeTrue(BROKER.available(), () -> BROKER + " is not installed");
		String run = "-Dchaos.broker=%s -Dchaos.protocol=%s -Dchaos.seed=%d -Dchaos.minutes=%s -Dchaos.database=%s"
			.formatted(BROKER.name().toLowerCase(Locale.ROOT), PROTOCOL, SEED, MINUTES, usesDatabase(mode)) + " "
				+ mode.option;
		System.out.println("chaos: " + run);
		try {
			if (usesDatabase(mode)) {
				runWithDatabase(mode);
			}
			else {
				run(mode, null, null);
			}
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError("%s, with what is left in %s: %s".formatted(run, this.folder, ex.getMessage()),
					ex);
		}
	}

	/** Each round has the next seed, and runs even if an earlier one has failed. */
	@TestFactory
	@EnabledIfMosquitto
	@EnabledIfPostgreSql
	@EnabledIfSystemProperty(named = "chaos.replicated", matches = "true")
	Stream<DynamicTest> replicasKeepTheirPromises() {
		String schedule = System.getProperty("chaos.schedule");
		EngineVersion engine = EngineVersion.chosen();
		Totals totals = new Totals();
		return LongStream.range(SEED, SEED + Integer.getInteger("chaos.rounds", 1))
			.mapToObj((seed) -> (schedule != null) ? Round.ofSchedule(schedule)
					: Round.ofSeed(seed, providesRoutes(), engine == EngineVersion.BUILD))
			.map((round) -> DynamicTest.dynamicTest("round", () -> round.running(engine, engine).run(totals)))
			.onClose(() -> System.out.println("chaos: in all " + totals));
	}

	/** Returns {@code null} if the seed chooses. A release may have no providers. */
	private static @Nullable Boolean providesRoutes() {
		String choice = System.getProperty("chaos.provided",
				(System.getProperty("test.release") != null) ? "false" : null);
		return (choice != null) ? Boolean.valueOf(choice) : null;
	}

	/**
	 * Whether ledger, dead letters and outbox are in PostgreSQL. By default the seed
	 * decides which of the two runs has them there, so every seed tries both stores.
	 */
	private static boolean usesDatabase(Mode mode) {
		boolean chosen = (SEED % 2 == 1) != (mode == Mode.BROKER) && PostgreSql.isInstalled();
		return Boolean.parseBoolean(System.getProperty("chaos.database", Boolean.toString(chosen)));
	}

	private void runWithDatabase(Mode mode) {
		try (PostgreSql database = PostgreSql.start()) {
			PGSimpleDataSource dataSource = (PGSimpleDataSource) database.dataSource();
			TestDatabase.create(dataSource, "postgresql");
			run(mode, database, dataSource.getUrl());
		}
	}

	private void run(Mode mode, @Nullable PostgreSql database, @Nullable String url) {
		Random random = new Random(SEED);
		try (World world = new World(this.folder, BROKER, PROTOCOL, RATE, url, mode)) {
			world.start();
			if (mode == Mode.PRESET) {
				world.repairWithoutFaults();
			}
			Faults faults = new Faults(world, random, FAULTS, this.folder.resolve("store"), database);
			long end = System.nanoTime() + (long) (MINUTES * TimeUnit.MINUTES.toNanos(1));
			int injected = 0;
			while (System.nanoTime() < end) {
				world.changeGuests();
				world.flowWithExpiries();
				int count = 2 + random.nextInt(5);
				for (int i = 0; i < count; i++) {
					World.pause(random.nextInt(2_000));
					world.welcomeGuests();
					faults.next();
				}
				faults.end();
				world.awaitSettled(count + " faults");
				injected += count;
				assertThat(world.reportedDrops()).isEmpty();
				assertThat(world.application().ask("dead-publishes")).as("durable publishes among the dead letters")
					.isEmpty();
				assertThat(world.application().ask("publish")).as("publishes after the faults")
					.isEqualTo("40 published");
			}
			if (mode == Mode.PRESET) {
				world.repairAll();
			}
			System.out.println(
					"chaos: %d faults, %d bursts, %s".formatted(injected, world.traffic.bursts(), world.summary()));
			assertThat(world.verdict().disorder()).isEmpty();
			assertThat(world.verdict().repeated()).isEmpty();
		}
	}

}
