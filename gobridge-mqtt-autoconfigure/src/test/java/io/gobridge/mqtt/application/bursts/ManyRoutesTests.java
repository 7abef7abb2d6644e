package io.gobridge.mqtt.application.bursts;

import java.nio.file.Path;
import java.time.Duration;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs a web application that has more provided routes than it may start threads.
 */
@Tag("slow")
@Tag("promise")
@Timeout(900)
@EnabledIfMosquitto
@EnabledIfPostgreSql
class ManyRoutesTests {

	private static final boolean FULL = Boolean.getBoolean("routes.full");

	private static final int ROUTES = FULL ? 5_000 : 800;

	private static final int PROCESS_LIMIT = FULL ? 1_024 : 512;

	private static final Duration OUTAGE = Duration.ofSeconds(FULL ? 60 : 6);

	private static final int BURSTS_IN_OUTAGE = FULL ? 3 : 1;

	private static final int THREAD_BOUND = 350;

	/** Leaves room for a few stack traces, but not for one from each busy lane. */
	private static final int LOG_LINE_BOUND = 2_000;

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aRouteForEachDeviceSurvivesABurstAndAnOutageUnderAProcessLimit(String preset, @TempDir Path folder)
			throws Exception {
		LimitedProcess limited = new LimitedProcess(PROCESS_LIMIT);
		try (ManyRoutes site = new ManyRoutes(folder, ROUTES, THREAD_BOUND)) {
			site.start(limited, preset);
			site.burst();
			site.awaitMissingRows(0);

			// The outage begins amid a burst. Otherwise no handler of a replica would
			// meet it, since its inbox is in the database too.
			site.burst();
			site.awaitMissingRows(ROUTES - 1);
			site.database.shutDown();
			for (int burst = 0; burst < BURSTS_IN_OUTAGE; burst++) {
				site.burst();
				site.await().during(OUTAGE.dividedBy(BURSTS_IN_OUTAGE)).until(() -> site.peakThreads() < THREAD_BOUND);
			}
			site.database.startAgain();

			site.awaitMissingRows(0);
			assertThat(site.get("/devices")).asInt().isEqualTo(ROUTES);
			site.await()
				.until(() -> JsonMapper.shared().readTree(site.get("/actuator/health/mqtt")),
						(health) -> health.path("status").asString().equals("UP"));
			assertThat(site.peakThreads()).isPositive().isLessThan(THREAD_BOUND);
			assertThat(site.log().size()).as("the lines of the log").isLessThan(LOG_LINE_BOUND);
		}
	}

}
