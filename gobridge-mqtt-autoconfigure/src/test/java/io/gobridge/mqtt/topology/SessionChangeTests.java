package io.gobridge.mqtt.topology;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.TestCertificates;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests sessions that a topology provider adds, changes and removes, against a real
 * broker.
 */
@EnabledIfMosquitto
@Tag("slow")
class SessionChangeTests extends SiteFixture {

	@AutoClose
	private final MosquittoBroker mosquitto = MosquittoBroker.run();

	private final String url = this.mosquitto.url();

	@Tag("promise")
	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void changesOfASessionsKeysUnderTrafficLoseAndDoubleNothing(String preset) {
		site("a", this.url);
		RunningTopology instance = subscribed(start(with(preset)), "a");
		List<String> sent = new ArrayList<>();
		for (int round = 0; round < 5; round++) {
			site("a", this.url, "username", "user-" + round);
			CompletableFuture<Void> applied = instance.refresh();
			String[] texts = IntStream.range(round * 100, round * 100 + 100)
				.mapToObj(String::valueOf)
				.toArray(String[]::new);
			publish(texts);
			Stream.of(texts).forEach((text) -> sent.add("a:" + text));
			applied.join();
		}
		await().untilAsserted(() -> assertThat(this.handled).isEqualTo(sent));
		await().until(() -> this.mosquitto.log().contains("user-4"));
	}

	@Tag("promise")
	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void aRemovedSessionKeepsItsSubscriptionsAndBacklogUntilItReturns(String preset) {
		site("a", this.url);
		RunningTopology instance = subscribed(start(with(preset)), "a");
		instance.bean(MqttRouteRegistry.class).pause("a").join();
		publish("backlog");
		await()
			.until(() -> preset.equals("none") || instance.bean(SessionEngines.class).get("a").router().backlog() == 1);
		this.sites.clear();
		instance.refresh().join();
		await().until(() -> sessions(instance).isEmpty());
		assertThat(instance.routes()).isEmpty();
		publish("meanwhile");
		assertThat(this.handled).isEmpty();

		site("a", this.url);
		instance.refresh().join();
		awaitHandled("a:backlog", "a:meanwhile");
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void theTemplateOfANewOrChangedSessionPublishesAsSoonAsTheRefreshCompletes(String preset) {
		RunningTopology instance = start(with(preset));
		try (TestClient device = TestClient.connect(this.mosquitto.port())) {
			device.subscribe("command", 1);
			for (String user : List.of("first", "second")) {
				site("a", this.url, "username", user);
				instance.refresh().join();
				manager(instance).template("a").publish("command", user).join();
			}
			await().until(() -> device.count() == 2);
		}
		MqttTemplate kept = manager(instance).template("a");
		this.sites.clear();
		instance.refresh().join();
		await().until(() -> sessions(instance).isEmpty());
		assertThatThrownBy(() -> kept.publish("command", "late").get(30, TimeUnit.SECONDS))
			.hasMessageContaining("stopped");
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void aBrokerThatNeverAnswersHoldsUpNeitherOtherSessionsNorReadiness(String preset) {
		try (ScriptedBroker silent = ScriptedBroker.run()) {
			site("dead", silent.url(), "session.connect-timeout", "1h");
			site("steady", this.url);
			RunningTopology instance = subscribed(
					start(with(preset), "session.fail-fast=true", "shutdown.drain-timeout=1h", "publish.timeout=5s"),
					"steady");
			long epoch = manager(instance).session("steady").snapshot().epoch();
			CompletableFuture<?> unsent = manager(instance).template("dead").publish("command", "1");
			site("dead", silent.url(), "session.connect-timeout", "2h");
			site("new", this.url);
			subscribed(instance, "new");
			await().until(instance::isReady);
			await().until(unsent::isCompletedExceptionally);
			this.sites.remove("dead");
			instance.refresh().join();
			await().until(() -> !sessions(instance).contains("dead"));
			publish("1");
			awaitHandled("steady:1", "new:1");
			assertThat(manager(instance).session("steady").snapshot().epoch()).isEqualTo(epoch);
		}
	}

	@Test
	void aChangeWaitsForItsOwnHandlerOnlyAndEndsAlthoughTheProviderHangs() {
		site("a", this.url);
		RunningTopology instance = subscribed(start("shutdown.drain-timeout=1h"), "a");
		publish("slow");
		awaitHandled("a:slow");
		site("a", this.url, "username", "changed");
		site("b", this.url);
		instance.refresh();
		await().ignoreExceptions().until(() -> manager(instance).session("b").state() == SessionState.ACTIVE);
		publish("1");
		awaitHandled("a:slow", "b:1");

		CompletableFuture<Void> hang = new CompletableFuture<>();
		this.answer = (topology) -> {
			this.gate.complete(null);
			hang.join();
		};
		instance.refresh();
		awaitHandled("a:slow", "b:1", "a:1");
		hang.cancel(false);
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void providedSessionsStayDisconnectedAfterARestartUntilTheProviderAnswers(String preset) {
		site("a", this.url);
		subscribed(start(with(preset)), "a").close();
		this.answer = (topology) -> {
			throw new SQLException("down");
		};
		RunningTopology instance = start(with(preset));
		publish("1");
		assertThatThrownBy(instance.refresh()::join).hasCauseInstanceOf(SQLException.class);
		assertThat(sessions(instance)).isEmpty();
		assertThatThrownBy(() -> manager(instance).template("a")).hasMessageContaining("have not answered yet");
		// Only a replica stays unready without the provider's answer, because it cannot
		// know whether it is about to replace a working replica.
		assertThat(instance.isReady()).isEqualTo(!preset.equals("replicated"));

		this.answer = this::provideSites;
		instance.refresh().join();
		awaitHandled("a:1");
		await().until(instance::isReady);
	}

	@ParameterizedTest
	@ValueSource(strings = { "none", "resilient", "replicated" })
	void providedSessionsStopAndStartWithTheirContext(String preset) {
		site("a", this.url);
		RunningTopology instance = subscribed(start(with(preset)), "a");
		instance.context().stop();
		assertThat(manager(instance).session("a").state()).isEqualTo(SessionState.STOPPED);
		publish("1");
		instance.context().start();
		awaitHandled("a:1");
	}

	@Test
	void withoutAutoStartupAProvidedSessionWaitsToBeStarted() {
		site("a", this.url);
		RunningTopology instance = subscribed(start("auto-startup=false"));
		assertThat(manager(instance).session("a").state()).isEqualTo(SessionState.STOPPED);
		manager(instance).session("a").start().join();
		subscribed(instance, "a");
		publish("1");
		awaitHandled("a:1");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void anInboxThatCannotBeOpenedFailsOnlyItsOwnSession(boolean inTakeover) throws IOException {
		site("sound", this.url);
		RunningTopology first = subscribed(start(), "sound");
		Path inbox = this.directory.resolve("store/inbox").toFile().listFiles()[0].toPath();
		RunningTopology instance = inTakeover ? start() : first;
		Path obstacle = Files
			.createFile(inbox.resolveSibling(inbox.getFileName().toString().replace("sound", "damaged")));
		site("damaged", this.url);
		instance.refresh().join();
		if (inTakeover) {
			await().until(() -> manager(instance).session("damaged").state() == SessionState.STANDBY);
			first.close();
		}
		await().until(() -> manager(instance).session("damaged").state() == SessionState.FAILED);
		publish("1");
		awaitHandled("sound:1");
		assertThat(instance.isReady()).isTrue();

		Files.delete(obstacle);
		site("damaged", this.url, "username", "again");
		subscribed(instance, "damaged");
	}

	@Test
	void aSessionThatTakesTheClientIdentifierOfARemovedOneWaitsForItsStop() {
		site("a", this.url, "client-id", "same");
		RunningTopology instance = subscribed(start("shutdown.drain-timeout=1h"), "a");
		publish("slow");
		awaitHandled("a:slow");
		this.sites.clear();
		site("b", this.url, "client-id", "same");
		site("c", this.url);
		instance.refresh();
		await().until(() -> sessions(instance).equals(List.of("a", "c")));
		this.gate.complete(null);
		assertThat(sessions(subscribed(instance, "b"))).containsExactly("c", "b");
	}

	@ParameterizedTest
	@CsvSource({ "resilient, embedded", "replicated, jdbc" })
	void aDurablePublishOutlastsAWrongPassword(String preset, String outbox) {
		try (MosquittoBroker guarded = MosquittoBroker.builder().user("site", "right").start();
				TestClient device = TestClient.connect(guarded.port(), "device",
						(connect) -> connect.simpleAuth()
							.username("site")
							.password("right".getBytes(StandardCharsets.UTF_8))
							.applySimpleAuth())) {
			site("a", guarded.url(), "username", "site", "password", "wrong");
			RunningTopology instance = subscribed(start(with(preset), "publish.outbox.store=" + outbox));
			device.subscribe("command", 1);
			manager(instance).template("a").publishDurably("command", "kept").stored().join();
			await().until(() -> manager(instance).session("a").snapshot().lastError() != null);
			await().until(instance::isReady);
			site("a", guarded.url(), "username", "site", "password", "right");
			subscribed(instance, "a");
			await().until(() -> device.count() == 1);
		}
	}

	@Test
	void onlyASessionThatNamesAnSslBundleUsesItAndFollowsItsReloads() throws IOException {
		TestCertificates certificates = TestCertificates.in(Files.createDirectory(this.directory.resolve("tls")));
		SslBundle trust = SslBundle.of(new PemSslStoreBundle(null,
				PemSslStoreDetails.forCertificate(certificates.authority().toUri().toString())));
		DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("own", trust);
		try (MosquittoBroker secure = MosquittoBroker.builder()
			.tlsListener(certificates.issue("broker", "localhost"))
			.start()) {
			site("named", "mqtts://localhost:" + secure.tlsPort(), "ssl.bundle", "own");
			site("other", "mqtts://localhost:" + secure.tlsPort());
			RunningTopology instance = subscribed(
					start(application().bean(SslBundles.class, bundles), "ssl.bundle=own"), "named");
			await().until(() -> manager(instance).session("other").snapshot().lastError() != null);
			long epoch = manager(instance).session("named").snapshot().epoch();
			bundles.updateBundle("own", trust);
			await().until(() -> manager(instance).session("named").snapshot().epoch() > epoch);
		}
	}

	@Test
	void aClusterIdLetsAUserEnterAnotherAddressOfTheSameBroker() {
		site("a", "mqtt://127.0.0.1:" + this.mosquitto.port(), "cluster-id", "a");
		site("b", "mqtt://127.0.0.1:" + this.mosquitto.port());
		RunningTopology instance = subscribed(start(), "a", "b");
		String other = "mqtt://localhost:" + this.mosquitto.port();
		site("a", other, "cluster-id", "a");
		site("b", other);
		subscribed(instance, "a");
		await().until(() -> manager(instance).session("b").state() == SessionState.MIGRATION_REQUIRED);
		assertThat(instance.isReady()).isTrue();
		site("b", other, "ledger.unknown-history", "clean");
		subscribed(instance, "b");
		publish("1");
		awaitHandled("a:1", "b:1");
	}

	@Test
	void aRefusedSessionDoesNotHoldUpTheMessagesOfAnotherUser() {
		site("a", this.url);
		site("bad", "nonsense");
		RunningTopology instance = subscribed(start("preset=none"), "a");
		this.topic = "t/1";
		site("a", this.url, "username", "changed");
		instance.refresh().join();
		publish("1");
		await().until(() -> this.handled.contains("a:1"));
	}

	@Test
	void aLeaderDoesNotWaitForASuccessorThatConnectsToAnotherBroker() {
		site("a", this.url);
		RunningTopology leader = subscribed(start(with("replicated"), "publish.own-connection=false"), "a");
		site("a", this.broker.url());
		subscribed(start(with("replicated"), "publish.own-connection=false"));
		// If the leader waited for the standby to take over its connection, the refresh
		// would take more than ten seconds.
		assertThat(leader.refresh()).succeedsWithin(Duration.ofSeconds(10));
	}

	private void publish(String... texts) {
		try (TestClient device = TestClient.connect(this.mosquitto.port())) {
			Stream.of(texts).forEach((text) -> device.publish("t/1", 1, text));
		}
	}

}
