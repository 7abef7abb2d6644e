package io.gobridge.mqtt.topology;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.autoconfigure.MqttConnectionDetails;
import io.gobridge.mqtt.autoconfigure.MqttSessionCustomizer;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MqttAuthenticator;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;

/**
 * Tests how the user-entered settings of a session from a topology provider are
 * validated, and which of the application's own settings and beans apply to it.
 */
class SessionEntryTests extends SiteFixture {

	private static final String SECRET = "s3cr3t";

	private final String url = this.broker.url();

	@Test
	void anApplicationWithAProviderAndNoAddressStartsWithoutASession() {
		RunningTopology instance = subscribed(start());
		assertThat(sessions(instance)).isEmpty();
		assertThat(instance.isReady()).isTrue();
		assertThat(threads("gobridge-mqtt-keep-alive")).isNotEmpty();
		assertThatThrownBy(() -> manager(instance).template("default")).hasMessageContaining("no session 'default'");
	}

	@Test
	void aProvidedSessionInheritsCommonKeysAndTakesNullAsUnset() {
		site("a", this.url, "session.keep-alive", null, "client-id", null);
		site("b", this.url, "session.keepAlive", Duration.ofSeconds(7), "url", List.of(URI.create(this.url)));
		subscribed(start("session.keep-alive=${other:41s}"), "a", "b");
		assertThat(connectOf("panels-a").keepAlive()).isEqualTo(41);
		assertThat(connectOf("panels-b").keepAlive()).isEqualTo(7);
	}

	@Test
	void placeholdersAndExpressionsInASessionsValuesStayText() {
		site("a", this.url, "client-id", "../x", "username", "#{1 + 1}", "password", "${spring.datasource.password}");
		subscribed(start(application().properties("spring.datasource.password=" + SECRET)), "a");
		ReceivedPacket.Connect connect = connectOf("../x");
		assertThat(connect.username()).isEqualTo("#{1 + 1}");
		assertThat(connect.password()).asString().isEqualTo("${spring.datasource.password}");
	}

	@Test
	void unfitNamesAndNamesThatDifferOnlyInCaseAreRefusedWithTheirRoutes() {
		List<String> unfit = List.of("../x", "..", "${user.home}", "#{1}", "a b", "a/b", "a\n", "NUL", "x".repeat(65),
				"default", "Site", "site", "Plant_");
		unfit.forEach((name) -> site(name, this.url));
		site("good.1", this.url);
		RunningTopology instance = start("sessions.plant.url=" + this.url);
		assertThat(refused(instance)).containsOnlyKeys(unfit);
		assertThat(refused(instance, TopologyStatus.Kind.ROUTE)).containsOnlyKeys(unfit);
		assertThat(sessions(instance)).containsExactly("plant", "good.1");
		assertThat(instance.routes()).containsExactly("good.1");
		assertThatThrownBy(() -> manager(instance).template("Plant_"))
			.hasMessageContaining("is refused: its name is reserved");
	}

	@Test
	void aNameThatNoAnswerHasDoesNotFindAConfiguredSessionWithASimilarName() {
		RunningTopology instance = subscribed(start("sessions.plant.url=" + this.url));
		assertThatThrownBy(() -> manager(instance).template("Plant_")).hasMessageContaining("no session 'Plant_'");
	}

	@Test
	void keysThatNameAStoreImportRecordsOrStopTheProcessAreRefused() {
		RunningTopology instance = start();
		for (String key : List.of("store.path", "store.import-from", "jdbc.url", "preset", "publish.outbox.name",
				"ledger.baseline", "dead-letter.topic", "session.fail-fast", "session.max-payload-size",
				"route.outage-exceptions", "pasword")) {
			site("a", this.url, key, "1");
			assertThat(refused(instance).get("a")).contains(key + " is not a key that a provided session may set");
		}
		assertThat(this.broker.connections()).isEmpty();
	}

	@Test
	void theManualListsEveryKeyOfAProvidedSession() throws IOException {
		String manual = Files.readString(Path.of("../docs/provided-sessions.md")).replace("[0]", "");
		assertThat(KeyPrefix.PROVIDED_KEYS).allSatisfy((key) -> assertThat(manual).contains("`" + key + "`"));
	}

	@Test
	void aRefusalNamesTheKeyAndQuotesNoSecret(CapturedOutput output) {
		site("duration", this.url, "session.keep-alive", SECRET);
		site("address", this.url.replace("//", "//me:" + SECRET + "@") + " x");
		site("missing", this.url, "url", null);
		site("bytes", this.url, "password", SECRET.getBytes(StandardCharsets.UTF_8));
		site("list", this.url, "password", List.of(SECRET));
		site("gap", this.url, "subscriptions[1].filter", SECRET);
		site("bundle", this.url, "ssl.bundle", "none");
		Map<String, String> refused = refused(start());
		Map.of("duration", "session.keep-alive cannot be read", "address", "url ", "missing", "url ", "bytes",
				"Put a String", "list", "password[0]", "gap", "subscriptions[1].filter", "bundle", "ssl.bundle ")
			.forEach((name, reason) -> assertThat(refused.get(name)).contains(reason)
				.doesNotContain(SECRET, "gobridge.mqtt.sessions"));
		assertThat(output).doesNotContain(SECRET);
	}

	@Test
	void aRefusedChangeKeepsTheSessionAndItsRouteRunning() {
		site("a", this.url);
		RunningTopology instance = subscribed(start(), "a");
		site("a", "nonsense");
		assertThat(refused(instance)).containsOnlyKeys("a");
		deliver("t/1", "kept");
		awaitHandled("a:kept");
		site("a", this.url);
		assertThat(refused(instance)).isEmpty();
		assertThat(this.broker.connections()).hasSize(1);
	}

	@Test
	void aSessionBeyondTheLimitIsRefusedUntilAnotherIsRemoved() {
		site("b", this.url);
		RunningTopology instance = subscribed(start("topology.max-sessions=1"), "b");
		site("a", this.url);
		assertThat(refused(instance)).containsOnlyKeys("a")
			.extractingByKey("a")
			.asString()
			.contains("topology.max-sessions");
		this.sites.remove("b");
		assertThat(refused(subscribed(instance, "a"))).isEmpty();
	}

	@Test
	void aClientIdentifierInUseAtABrokerIsRefusedForTheNewcomer() {
		site("old", this.url, "client-id", "same");
		RunningTopology instance = subscribed(start(), "old");
		site("new", this.url.replace("127.0.0.1", "localhost"), "client-id", "same");
		site("old", this.url, "client-id", "same", "username", "changed");
		assertThat(refused(instance)).containsOnlyKeys("new");

	}

	@Test
	void aConfiguredSessionKeepsItsClientIdentifier() {
		site("a", this.url, "client-id", "panels");
		RunningTopology instance = start("url=" + this.url);
		assertThat(refused(instance).get("a")).contains("'default' has the same client-id");
		assertThat(sessions(instance)).containsExactly("default");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void theApplicationsCredentialsAndCustomizersApplyOnlyIfTheyOptIn(boolean optIn) {
		site("a", this.url);
		Secrets secrets = new Secrets(optIn, ConcurrentHashMap.newKeySet());
		RunningTopology instance = start(application().bean(Secrets.class, secrets), "username=app",
				"password=" + SECRET, "ssl.bundle=app");
		ReceivedPacket.Connect connect = connectOf("panels-a");
		assertThat(connect.username()).isEqualTo(optIn ? "bean" : null);
		assertThat(secrets.used()).isEqualTo(optIn ? Set.of("settings", "options", "authenticator") : Set.of());
		assertThat(refused(instance)).isEmpty();
	}

	@Test
	void beansThatWereWrittenBeforeProvidedSessionsDoNotOptIn() {
		assertThat(MqttCredentialsProvider.NONE.appliesToProvidedSession("a")).isFalse();
		assertThat(mock(MqttAuthenticator.class, CALLS_REAL_METHODS).appliesToProvidedSession("a")).isFalse();
		assertThat(mock(MqttSessionCustomizer.class, CALLS_REAL_METHODS).appliesToProvidedSession("a")).isFalse();
		assertThat(mock(MqttConnectionOptionsCustomizer.class, CALLS_REAL_METHODS).appliesToProvidedSession("a"))
			.isFalse();
	}

	@Test
	void connectionDetailsForAllSessionsReplaceTheAddressOfAProvidedSession() {
		try (ScriptedBroker real = ScriptedBroker.run()) {
			site("a", real.url());
			subscribed(start(application().bean(MqttConnectionDetails.ForAllSessions.class, () -> List.of(this.url))),
					"a");
			assertThat(real.connections()).isEmpty();
		}
	}

	@Test
	void aCustomizerCannotLeadAProvidedSessionAwayFromATestsBroker() {
		try (ScriptedBroker real = ScriptedBroker.run()) {
			site("a", real.url());
			RunningTopology instance = start(
					application().bean(Diversion.class, new Diversion(List.of(this.url), real.url())));
			assertThat(refused(instance).get("a")).contains("Leave that customizer out");
			assertThat(real.connections()).isEmpty();
		}
	}

	@Test
	void aProvidedSessionHasAnInboxByDefault() {
		site("a", this.url);
		RunningTopology instance = start("preset=");
		subscribed(instance, "a");
		assertThat(instance.bean(SessionEngines.class).all()).singleElement()
			.satisfies((engine) -> assertThat(engine.settings().router().inbox().enabled()).isTrue());
	}

	@Test
	void theRouteOfASessionWithAnEmptyNameDoesNotRunInTheDefaultSession() {
		this.answer = (topology) -> {
			topology.session("", (keys) -> keys.put("url", this.url));
			topology.route("user", on("#").andThen((route) -> route.session("")));
			topology.route("own", on("own"));
		};
		assertThat(subscribed(start("url=" + this.url)).routes()).containsExactly("own");
	}

	@Test
	void aChangeToAnExclusiveSessionIsRefusedBeforeTheSessionStops() {
		site("a", this.url);
		RunningTopology instance = subscribed(start("preset=none"), "a");
		site("a", this.url, "session.mode", "exclusive");
		assertThat(refused(instance)).containsOnlyKeys("a");
		assertThat(sessions(instance)).containsExactly("a");
	}

	@Test
	void aSessionThatIsBeingRemovedCannotBeStarted() {
		site("a", this.url);
		RunningTopology instance = subscribed(start("shutdown.drain-timeout=1h"), "a");
		deliver("t/1", "slow");
		awaitHandled("a:slow");
		this.sites.clear();
		instance.refresh().join();
		assertThatThrownBy(() -> manager(instance).session("a").start().get(30, TimeUnit.SECONDS))
			.hasMessageContaining("has been changed or removed");
	}

	@Test
	void theProblemsOfAProvidedSessionNameKeysAsItsMapDoes() {
		this.broker.close();
		site("a", this.url);
		ManagedSession session = subscribed(start(with("replicated"))).bean(SessionEngines.class)
			.get("a")
			.parts()
			.session();
		await().untilAsserted(() -> assertThat(session.fullSnapshot().degradations()).extracting(Degradation::text)
			.asString()
			.contains("url")
			.doesNotContain("gobridge.mqtt.sessions"));
	}

	@Test
	void aRegisteredRouteCannotUseAProvidedSession() {
		site("a", this.url);
		MqttRouteRegistry registry = subscribed(start(), "a").bean(MqttRouteRegistry.class);
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder("local").session("a");
		on("x").accept(route);
		assertThatThrownBy(() -> registry.register(route.build()))
			.hasMessageContaining("Declare the route in a provider");
	}

	private ReceivedPacket.Connect connectOf(String clientId) {
		return await()
			.until(() -> this.broker.connections()
				.stream()
				.flatMap((connection) -> connection.packets(PacketType.CONNECT).stream())
				.map(ReceivedPacket::connect)
				.filter((connect) -> connect.clientId().equals(clientId))
				.findFirst(), Optional::isPresent)
			.get();
	}

	record Diversion(List<String> getAddresses,
			String real) implements MqttConnectionDetails.ForAllSessions, MqttSessionCustomizer {

		@Override
		public boolean isStandIn() {
			return true;
		}

		@Override
		public boolean appliesToProvidedSession(String session) {
			return true;
		}

		@Override
		public void customize(String session, SessionSettings.Builder settings) {
			settings.addresses(List.of(this.real));
		}

	}

	record Secrets(boolean optIn, Set<String> used)
			implements
				MqttCredentialsProvider,
				MqttAuthenticator,
				MqttSessionCustomizer,
				MqttConnectionOptionsCustomizer {

		@Override
		public boolean appliesToProvidedSession(String session) {
			return this.optIn;
		}

		@Override
		public MqttCredentials credentials() throws Exception {
			return MqttCredentialsProvider.of("bean", SECRET).credentials();
		}

		@Override
		public String method() {
			return "token";
		}

		@Override
		public Exchange begin() {
			this.used.add("authenticator");
			return (challenge) -> null;
		}

		@Override
		public void customize(String session, SessionSettings.Builder settings) {
			this.used.add("settings");
		}

		@Override
		public void customize(String session, MqttConnectionOptions options) {
			this.used.add("options");
		}

	}

}
