package io.gobridge.mqtt.application.operations;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.DataSources;
import io.gobridge.mqtt.ledger.EmbeddedSubscriptionLedger;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;

import static io.gobridge.mqtt.application.operations.OperatedApplication.PERSIST;
import static io.gobridge.mqtt.application.operations.OperatedApplication.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests whether a route that an operator has paused stays paused after a restart, or when
 * a standby takes over.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class PersistentPauseTests {

	private static final String PRESET = "gobridge.mqtt.preset=resilient";

	private static final String JDBC = "gobridge.mqtt.ledger.store=jdbc";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	private final AtomicBoolean databaseDown = new AtomicBoolean();

	@TempDir
	private Path store;

	@Tag("smoke")
	@Test
	void aStandbyTakesThePauseOverWithTheBacklog(CapturedOutput log) {
		try (OperatedApplication old = start(PRESET).reach("ACTIVE");
				OperatedApplication standby = start(PRESET).reach("STANDBY")) {
			assertThat(standby.pause("readings", PERSIST).status()).isEqualTo(503);
			pauseWithOneMessage(old);
			assertThat(log).contains("route 'readings' is paused by an operator");
			assertThat(standby.resume("readings").status()).isEqualTo(503);
			old.stop();
			assertPausedUntilResumed(standby.reach("ACTIVE"), "readings");
			assertThat(log).contains("route 'readings' stays paused", "route 'readings' is resumed by an operator");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "persistent", "ephemeral" })
	void bothAPauseAndAResumeOutlastARestart(String mode) {
		String property = "gobridge.mqtt.session.mode=" + mode;
		try (OperatedApplication first = start(property)) {
			assertThat(first.pause("readings", PERSIST).status()).isEqualTo(200);
			// Neither a temporary pause nor a resume by the application ends the
			// persistent pause.
			first.pause("readings", null);
			first.bean(MqttRouteRegistry.class).resume("readings").join();
			assertThat(first.route("readings").path("state").asString()).isEqualTo("PAUSED");
		}
		try (OperatedApplication second = start(property).reach("ACTIVE")) {
			publish();
			assertPausedUntilResumed(second, "readings");
		}
		try (OperatedApplication third = start(property)) {
			assertRuns(third, "readings");
		}
	}

	@Test
	void theEndOfAPauseThatWasSentToAStandbyIsReported() {
		try (OperatedApplication old = start(PRESET).reach("ACTIVE");
				OperatedApplication standby = start(PRESET).reach("STANDBY")) {
			assertThat(standby.pause("readings", null).status()).isEqualTo(200);
			old.stop();
			assertThat(standby.reach("ACTIVE").route("readings").path("state").asString()).isEqualTo("PAUSED");
		}
		try (OperatedApplication next = start(PRESET)) {
			assertThat(next.lossCounter("pause-ended")).isOne();
		}
	}

	@Test
	void anOrdinaryPauseEndsAndBothProcessesSaySo(CapturedOutput log) {
		try (OperatedApplication first = start(PRESET)) {
			assertThat(first.pause("readings", null).json().path("state").asString()).isEqualTo("PAUSED");
		}
		assertThat(log).contains("ends with this process");
		try (OperatedApplication second = start(PRESET)) {
			assertThat(second.route("readings").path("state").asString()).isEqualTo("RUNNING");
			assertThat(second.lossCounter("pause-ended")).isOne();
			assertThat(log).contains("route 'readings' is no longer paused");
		}
		try (OperatedApplication third = start(PRESET)) {
			assertRuns(third, "readings");
		}
	}

	@Test
	void aRenamedRouteInheritsThePause() {
		String[] renamed = { PRESET, "renamed=true", "gobridge.mqtt.routes.renamed.formerly=readings" };
		try (OperatedApplication first = start(PRESET).reach("ACTIVE")) {
			pauseWithOneMessage(first);
		}
		try (OperatedApplication second = start(renamed).reach("ACTIVE")) {
			assertPausedUntilResumed(second, "renamed");
		}
		try (OperatedApplication third = start(renamed)) {
			assertRuns(third, "renamed");
		}
	}

	@Test
	void aPauseWhoseRouteIsGoneIsReportedUntilItIsResumed(CapturedOutput log) {
		try (OperatedApplication first = start()) {
			first.pause("readings", PERSIST);
		}
		try (OperatedApplication second = start("renamed=true")) {
			assertThat(second.lossCounter("pause-without-route")).isOne();
			assertThat(log).contains("formerly=readings");
			assertThat(second.resume("readings").status()).isEqualTo(200);
			assertThat(second.resume("readings").status()).isEqualTo(404);
		}
		try (OperatedApplication third = start()) {
			assertRuns(third, "readings");
		}
	}

	@Test
	void aRouteThatIsRegisteredAtRunTimeBeginsPaused(CapturedOutput log) {
		try (OperatedApplication first = start(PRESET).reach("ACTIVE")) {
			first.register("tenant/ä 1", "tenants/1");
			assertThat(first.pause("-", "{\"route\": \"tenant/ä 1\", \"persist\": true}").status()).isEqualTo(200);
			first.bean(MqttRouteRegistry.class).unregister("tenant/ä 1").join();
			assertThat(log).contains("is unregistered while an operator has it paused");
		}
		try (OperatedApplication second = start(PRESET).reach("ACTIVE");
				TestClient client = TestClient.connect(this.broker.port())) {
			second.register("tenant/ä 1", "tenants/1");
			client.publish("tenants/1", 1, "kept");
			client.publish("readings/1", 1, "behind it");
			await().until(() -> second.handled.contains("behind it"));
			assertThat(second.route("tenant/ä 1").path("state").asString()).isEqualTo("PAUSED");
			assertThat(second.handled).containsExactly("behind it");
			assertThat(second.session().path("losses")).isEmpty();
		}
	}

	@ParameterizedTest
	@EnumSource
	void theNextLeaderOfAnExclusiveSessionKeepsThePause(DatabaseKind kind) {
		Consumer<GenericApplicationContext> beans = database(kind.create());
		String exclusive = "gobridge.mqtt.session.mode=exclusive";
		try (OperatedApplication leader = start("a", beans, exclusive).reach("ACTIVE");
				OperatedApplication follower = start("b", beans, exclusive).reach("STANDBY")) {
			pauseWithOneMessage(leader);
			leader.stop();
			assertPausedUntilResumed(follower, "readings");
		}
	}

	@Test
	void aLedgerOfTheApplicationKeepsThePause() {
		try (EmbeddedStore own = new EmbeddedStore(this.store.resolve("own"))) {
			Consumer<GenericApplicationContext> beans = (context) -> context.registerBean(SubscriptionLedger.class,
					() -> new EmbeddedSubscriptionLedger(own));
			try (OperatedApplication first = start("a", beans).reach("ACTIVE")) {
				pauseWithOneMessage(first);
			}
			try (OperatedApplication second = start("b", beans)) {
				assertPausedUntilResumed(second, "readings");
			}
		}
	}

	@Test
	void aPauseDuringAnOutageOfTheDatabaseHoldsAtOnceAndIsStoredLater() {
		Consumer<GenericApplicationContext> beans = database(DatabaseKind.H2.create());
		try (OperatedApplication first = start("a", beans, JDBC).reach("ACTIVE")) {
			this.databaseDown.set(true);
			HttpAnswer answer = first.pause("readings", PERSIST);
			assertThat(answer.status()).isEqualTo(503);
			assertThat(answer.body()).contains("is paused", "not stored yet");
			assertThat(first.route("readings").path("state").asString()).isEqualTo("PAUSED");
			publish();
			this.databaseDown.set(false);
			await().until(() -> first.route("readings").at("/pause/stored").asBoolean());
		}
		try (OperatedApplication second = start("b", beans, JDBC)) {
			assertPausedUntilResumed(second, "readings");
		}
	}

	@Test
	void aPauseFollowsTheSessionIntoItsInboxAndThenNeedsNoDatabase() {
		Consumer<GenericApplicationContext> beans = database(DatabaseKind.H2.create());
		try (OperatedApplication first = start("a", beans, JDBC).reach("ACTIVE")) {
			pauseWithOneMessage(first);
		}
		try (OperatedApplication second = start("a", beans, JDBC, PRESET).reach("ACTIVE")) {
			second.awaitUnhandled(1);
		}
		this.databaseDown.set(true);
		try (OperatedApplication third = start("a", beans, JDBC, PRESET)) {
			assertPausedUntilResumed(third, "readings");
		}
	}

	@Test
	void aDirectoryThatCannotBeWrittenIsNamed(CapturedOutput log) throws IOException {
		try (OperatedApplication application = start()) {
			Files.createFile(this.store.resolve("pauses"));
			HttpAnswer answer = application.pause("readings", PERSIST);
			assertThat(answer.status()).isEqualTo(503);
			assertThat(answer.body()).contains("Move the file away");
		}
		assertThat(log).contains("ends with this process");
	}

	@Test
	void persistIsCheckedLikeOtherFields() {
		try (OperatedApplication application = start()) {
			assertThat(Stream.of("{\"persist\": \"perhaps\"}", "{\"persist\": null}", "{\"persistent\": true}"))
				.allSatisfy((body) -> assertThat(application.pause("readings", body).status()).isEqualTo(400));
			assertThat(application.request("POST", "mqtt/default/routes/readings/resume", PERSIST).body())
				.contains("only for the action pause");
			assertThat(application.pause("unknown", PERSIST).status()).isEqualTo(404);
			assertRuns(application, "readings");
		}
	}

	private void pauseWithOneMessage(OperatedApplication application) {
		HttpAnswer answer = application.pause("readings", PERSIST);
		assertThat(answer.status()).as(answer.body()).isEqualTo(200);
		assertThat(answer.json().at("/pause/persistent").asBoolean()).isTrue();
		publish();
		application.awaitUnhandled(1);
	}

	private static void assertPausedUntilResumed(OperatedApplication application, String route) {
		application.awaitUnhandled(1);
		assertThat(application.route(route).path("state").asString()).isEqualTo("PAUSED");
		assertThat(application.handled).isEmpty();
		assertThat(application.resume(route).status()).isEqualTo(200);
		await().until(() -> application.handled, List.of("kept")::equals);
	}

	private static void assertRuns(OperatedApplication application, String route) {
		assertThat(application.route(route).path("state").asString()).isEqualTo("RUNNING");
		assertThat(application.session().path("losses")).isEmpty();
	}

	private void publish() {
		try (TestClient client = TestClient.connect(this.broker.port())) {
			client.publish("readings/1", 1, "kept");
		}
	}

	private Consumer<GenericApplicationContext> database(DataSource database) {
		return (context) -> context.registerBean(DataSource.class,
				() -> DataSources.refusingWhile(database, this.databaseDown::get));
	}

	private OperatedApplication start(String... properties) {
		return new OperatedApplication(this.broker.url(), this.store, properties);
	}

	/** Starts an instance with the named store directory. */
	private OperatedApplication start(String directory, Consumer<GenericApplicationContext> beans,
			String... properties) {
		return new OperatedApplication(this.broker.url(), this.store.resolve(directory), beans, properties);
	}

}
