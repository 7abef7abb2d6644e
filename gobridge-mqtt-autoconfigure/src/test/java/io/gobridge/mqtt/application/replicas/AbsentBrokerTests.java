package io.gobridge.mqtt.application.replicas;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Replicas start while a broker is down or silent. */
@EnabledIfMosquitto
@Tag("slow")
class AbsentBrokerTests {

	private static final List<String> OTHERS = List.of("b", "c", "d", "e");

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	@TempDir
	Path directory;

	@AutoClose
	private FleetReadings site;

	@BeforeEach
	void createDatabase() {
		this.site = new FleetReadings(DatabaseKind.H2.create(), this.directory);
	}

	/**
	 * Returns the properties of four further sessions at this URL, followed by the given
	 * properties.
	 */
	private static String[] others(String url, String... keys) {
		Function<String, Stream<String>> session = (name) -> Stream.of("sessions." + name + ".url=" + url,
				"sessions." + name + ".client-id=fleet-" + name);
		return Stream.concat(OTHERS.stream().flatMap(session), Stream.of(keys)).toArray(String[]::new);
	}

	@Test
	void aDeploymentGoesAheadWhileTheBrokerOfOneSessionIsDown() {
		MosquittoBroker down = this.site.open(MosquittoBroker.builder().persistent().start());
		String[] others = others(this.site.open(MosquittoBroker.run()).url());
		FleetReplica old = this.site.replica(down.url(), others).awaitLeading();
		await().until(() -> old.bean(SessionEngines.class).states().allMatch(SessionState.ACTIVE::equals));
		down.stop();
		FleetReplica next = this.site.replica(down.url(), others);
		await().until(() -> !next.bean(SessionEngines.class).isUnproven() && next.isReady());
		old.close();
		await().until(() -> next.session.state() == SessionState.CONNECTING);
		next.close();

		FleetReplica alone = this.site.replica(down.url(), others);
		await().until(() -> alone.session.state() == SessionState.CONNECTING && alone.isReady());
		down.start();
		this.site.open(TestClient.connect(down.port())).publish("readings/1", 1, "1");
		this.site.awaitReadings(1);
		alone.template().publish("commands", "works").join();
	}

	@Test
	void aReplicaMustStillReachABrokerThatItsLeaderReaches() {
		TcpTap tap = this.site.open(TcpTap.to(this.site.open(MosquittoBroker.run()).port()));
		this.site.replica(tap.url()).awaitLeading();
		this.site.awaitRecord("SECOND_CONNECTION", "COEXISTS");
		tap.refuse();
		FleetReplica next = this.site.replica(tap.url());
		next.awaitUnready();
		tap.cutAll();
		await().until(next::isReady);
	}

	@Test
	void sessionsWithASilentBrokerStartSideBySide() {
		ScriptedBroker silent = this.site.open(ScriptedBroker.run());
		CompletableFuture<FleetReplica> started = CompletableFuture
			.supplyAsync(() -> this.site.replica(silent.url(), others(silent.url(), "session.connect-timeout=10m")));
		try {
			IntStream.rangeClosed(0, OTHERS.size()).forEach((session) -> silent.accept(PATIENCE));
		}
		finally {
			silent.close();
			started.join();
		}
	}

	@Test
	void aStartByHandThatWaitsForTheBrokerEndsWithAStopOfTheContext() {
		ScriptedBroker silent = this.site.open(ScriptedBroker.run());
		FleetReplica replica = this.site.replica(silent.url(), "auto-startup=false", "session.connect-timeout=10m");
		CompletableFuture<Void> started = replica.session.start();
		silent.accept(PATIENCE);
		replica.context().stop();
		assertThat(started).succeedsWithin(PATIENCE);
		assertThat(replica.session.state()).isEqualTo(SessionState.STOPPED);
	}

}
