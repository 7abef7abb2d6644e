package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs 200 sessions from a topology provider in a heap of 512 MB. Enabled only on
 * request, since the load would starve tests that run in parallel.
 */
@Tag("slow")
@Timeout(600)
@EnabledIfSystemProperty(named = "sessions.many", matches = "true")
@EnabledIfMosquitto
@EnabledIfPostgreSql
class ManySessionsTests {

	private static final int SESSIONS = 200;

	@AutoClose
	private ManySessions sites;

	@BeforeEach
	void open(@TempDir Path folder) throws IOException {
		this.sites = new ManySessions(folder);
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void oneSessionLosesNothingInABurstOf30000Messages(String preset) {
		// The other sessions use MQTT 3.1.1, the harder case for the heap: each
		// connection then remembers more of its messages.
		lead(preset, "3.1.1");
		this.sites.burst(SESSIONS, 128, SESSIONS);

		this.sites.burst(30_000, 128, 1);

		this.sites.awaitAllRows();
		assertThat(this.sites.doubled()).isZero();
	}

	@Test
	void noSessionLosesAnythingInAFailoverThatTakesTheBurstOfOne() throws IOException {
		lead("replicated", "5");
		// Starts a standby, which must not take any lease while the leader recovers from
		// the failover.
		follow(SESSIONS);
		// Earlier messages of all sessions fill the 16 MB in which the leader keeps
		// copies for a failover.
		this.sites.burst(10 * SESSIONS, 10_000, SESSIONS);
		this.sites.awaitAllRows();
		this.sites.database.lag();
		this.sites.burst(SESSIONS, 128, SESSIONS);
		this.sites.burst(5_000, 1_000, 1);
		this.sites.awaitAllRows();

		this.sites.database.promote();
		assertThat(this.sites.missing()).isEqualTo(SESSIONS + 5_000);
		this.sites.burst(SESSIONS, 128, SESSIONS);
		this.sites.link.redirect(this.sites.database.primaryPort());

		this.sites.awaitAllRows();
		assertThat(this.sites.log()).contains("has lost its last commits").doesNotContain("had no room");
	}

	@Test
	void allSessionsTogetherReceiveMoreThanTheHeapInADatabaseOutage() {
		ChildProcess leader = lead("replicated", "5");
		this.sites.link.refuse();
		this.sites.link.cutAll();

		this.sites.burst(30 * SESSIONS, 100_000, SESSIONS);
		this.sites.awaitSessions(leader, "holding", SESSIONS);
		this.sites.link.welcome();

		this.sites.awaitAllRows();
	}

	@Test
	void sessionsComeChangeTheirLeaderAndGoBesideABrokerThatNeverAnswers() throws IOException {
		int working = SESSIONS - 20;
		try (ServerSocket silent = new ServerSocket(0, 1_000, InetAddress.getLoopbackAddress())) {
			ChildProcess first = this.sites.start("replicated");
			this.sites.awaitSessions(first, "present", 0);
			this.sites.add(working, this.sites.broker.url(), "5");
			this.sites.add(20, "mqtt://127.0.0.1:" + silent.getLocalPort(), "5");
			this.sites.awaitSessions(first, "subscribed", working);

			ChildProcess second = follow(working);
			first.terminate();
			this.sites.burst(2_000, 128, working);
			this.sites.awaitSessions(second, "subscribed", working);
			this.sites.awaitAllRows();
			ManySessions.await().until(() -> !first.isAlive());

			ChildProcess third = follow(working);
			second.kill();
			this.sites.burst(2_000, 128, working);
			this.sites.awaitSessions(third, "subscribed", working);
			this.sites.awaitAllRows();
			// Ten connections for the application's pool, and six outside it: no more
			// than a replica with only three sessions holds.
			ManySessions.await()
				.until(() -> this.sites.count("count(*) from pg_stat_activity where application_name = 'sites'") <= 16);

			this.sites.sql().update("delete from site");
			this.sites.awaitSessions(third, "present", 0);
			this.sites.burst(100, 128, 1);
			this.sites.add(1, this.sites.broker.url(), "5");
			this.sites.awaitAllRows();
		}
	}

	@Test
	void resilientSessionsLoseNothingInAKillAndADatabaseOutageUnderALimitOf1024Processes() throws Exception {
		assertSurvivesAKillAndAnOutage("resilient", 1_024);
	}

	@Test
	void replicatedSessionsLoseNothingInAKillAndADatabaseOutageUnderALimitOf2048Processes() throws Exception {
		assertSurvivesAKillAndAnOutage("replicated", 2_048);
	}

	private void assertSurvivesAKillAndAnOutage(String preset, int limit) throws Exception {
		LimitedProcess limited = new LimitedProcess(limit);
		this.sites.add(SESSIONS, this.sites.broker.url(), "5");
		try (ProcessPeaks peaks = new ProcessPeaks()) {
			ChildProcess first = this.sites.start(limited, preset);
			this.sites.awaitSessions(first, "present", SESSIONS);
			peaks.watch(first);
			this.sites.awaitSessions(first, "subscribed", SESSIONS);
			this.sites.burst(50 * SESSIONS, 128, SESSIONS);
			ManySessions.await().until(() -> this.sites.missing() < 50 * SESSIONS);
			this.sites.burst(10 * SESSIONS, 128, SESSIONS);

			first.kill();
			this.sites.burst(10 * SESSIONS, 128, SESSIONS);
			ChildProcess second = this.sites.start(limited, preset);
			this.sites.awaitSessions(second, "present", SESSIONS);
			peaks.watch(second);
			this.sites.awaitSessions(second, "subscribed", SESSIONS);

			this.sites.burst(10 * SESSIONS, 128, SESSIONS);
			this.sites.link.refuse();
			this.sites.link.cutAll();
			// The outage outlasts the 30 s for which a handler waits for the pool.
			for (int burst = 0; burst < 8; burst++) {
				this.sites.burst(5 * SESSIONS, 128, SESSIONS);
				ManySessions.await().during(Duration.ofSeconds(5)).until(second::isAlive);
			}
			assertThat(this.sites.missing()).isGreaterThanOrEqualTo(40 * SESSIONS);
			this.sites.link.welcome();

			this.sites.awaitAllRows();
			System.out.printf("%d sessions: %s, %d rows doubled, a thread was refused: %b%n", SESSIONS, peaks,
					this.sites.doubled(), this.sites.log().contains("A thread could not be started"));
		}
	}

	private ChildProcess lead(String preset, String protocolOfOthers) {
		this.sites.add(1, this.sites.broker.url(), "5");
		this.sites.add(SESSIONS - 1, this.sites.broker.url(), protocolOfOthers);
		ChildProcess leader = this.sites.start(preset);
		this.sites.awaitSessions(leader, "subscribed", SESSIONS);
		return leader;
	}

	private ChildProcess follow(int sessions) {
		ChildProcess standby = this.sites.start("replicated");
		this.sites.awaitSessions(standby, "following", sessions);
		return standby;
	}

}
