package io.gobridge.mqtt.topology;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.autoconfigure.MqttSessionCustomizer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the snapshot of a provided session may be shown to its customer, while
 * operators get the whole text.
 */
@Tag("slow")
@EnabledIfMosquitto
class SnapshotPrivacyTests extends SiteFixture {

	private static SessionSnapshot snapshot(RunningTopology instance, String session,
			Predicate<SessionSnapshot> awaited) {
		instance.refresh().join();
		return await().until(() -> manager(instance).session(session).snapshot(), awaited);
	}

	private static Predicate<SessionSnapshot> has(Reason reason) {
		return (snapshot) -> snapshot.degradations().stream().map(Degradation::reason).anyMatch(reason::equals);
	}

	private static void assertOnlyOperatorsRead(RunningTopology instance, String session, String... texts) {
		MqttSessionParts parts = instance.bean(SessionEngines.class).get(session).parts();
		MqttEndpoint endpoint = FixedSessions.endpoint(List.of(parts), null, Show.NEVER);
		await().untilAsserted(() -> {
			assertThat(new MqttSessionHealthIndicator(parts, SessionClock.SYSTEM).health().toString()).contains(texts);
			assertThat(JsonMapper.shared().writeValueAsString(endpoint.session(session))).contains(texts);
		});
		assertThat(manager(instance).session(session).snapshot().toString()).doesNotContain(texts);
	}

	private void expectNumbers() {
		this.answer = (topology) -> this.sites.forEach((name, row) -> {
			topology.session(name, (keys) -> keys.putAll(row));
			topology.route(name,
					(route) -> route.session(name)
						.topic(this.topic)
						.handler(Integer.class, (number, context) -> this.handled.add(name)));
		});
	}

	@Test
	void aFullDeadLetterStoreShowsACustomerNeitherTheTopicOfAnotherNorItsPath(CapturedOutput log) {
		expectNumbers();
		site("one", this.broker.url());
		RunningTopology instance = subscribed(start("dead-letter.max-records=1"), "one");
		deliver("t/merger", "bad");
		deliver("t/merger", "bad");
		snapshot(instance, "one", has(Reason.DEAD_LETTERS));
		site("two", this.broker.url());
		subscribed(instance, "two");
		deliver("t/2", "bad");

		assertThat(snapshot(instance, "two", has(Reason.DEAD_LETTERS)).toString()).contains("dead letters");
		assertOnlyOperatorsRead(instance, "two", "t/merger", this.directory.getFileName().toString());
		assertThat(log).containsPattern("Session 'two' is degraded.*takes no more");
	}

	@Test
	void anUnreadableLedgerShowsACustomerNoDatabase() {
		site("one", this.broker.url());
		RunningTopology instance = subscribed(start(with("replicated")), "one");
		new JdbcTemplate(instance.bean(DataSource.class)).execute("drop table GOBRIDGE_LEDGER_FILTER");
		site("one", this.broker.url(), "username", "changed");

		snapshot(instance, "one", (snapshot) -> snapshot.lastError() != null);
		assertOnlyOperatorsRead(instance, "one", "jdbc:h2");
	}

	@Test
	void anUnknownHistoryNamesTheStorePathOnlyForAConfiguredSession() {
		try (MosquittoBroker mosquitto = MosquittoBroker.run()) {
			site("a", mosquitto.url());
			subscribed(start("url=" + mosquitto.url()), "a", "default").close();
			this.volume = "empty-volume";
			RunningTopology instance = start("url=" + mosquitto.url());

			Predicate<SessionSnapshot> suspended = (snapshot) -> snapshot.migration() != null;
			assertThat(snapshot(instance, "default", suspended).lastError()).contains(this.volume);
			assertThat(snapshot(instance, "a", suspended).lastError()).contains("client identifier");
			assertOnlyOperatorsRead(instance, "a", this.volume);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aRefusedChangeTellsTheCustomerWhyButNotWhoTheRivalIs(String preset) {
		site("acme", this.broker.url(), "client-id", "same");
		site("b", this.broker.url());
		RunningTopology instance = subscribed(start(with(preset)), "acme", "b");
		site("b", this.broker.url(), "client-id", "same");

		assertThat(snapshot(instance, "b", has(Reason.TOPOLOGY_ENTRY)).toString()).contains("same client-id");
		assertOnlyOperatorsRead(instance, "b", "acme");
	}

	@Test
	void aFilterThatTheBrokerRefusesIsShownOnceToTheCustomerAndOnceToOperators() {
		this.broker.respondWith((packet) -> (packet.type() == PacketType.SUBSCRIBE)
				? Optional.of(Packets.suback(packet.subscribe().packetId(), ReasonCodes.NOT_AUTHORIZED))
				: Responder.standard().answer(packet));
		site("a", this.broker.url());
		RunningTopology instance = subscribed(start(), "a");

		assertThat(snapshot(instance, "a", has(Reason.SUBSCRIPTIONS)).toString()).containsOnlyOnce("'t/#' is refused");
		MqttSessionParts parts = instance.bean(SessionEngines.class).get("a").parts();
		assertThat(new MqttSessionHealthIndicator(parts, SessionClock.SYSTEM).health().toString())
			.containsOnlyOnce("'t/#' is refused");

		this.broker.autoRespond();
		assertThat(snapshot(instance, "a", (snapshot) -> snapshot.state() == SessionState.ACTIVE).degradations())
			.isEmpty();
	}

	@Test
	void aRouteWhoseCallbackThrowsDegradesTheSessionThatItHasNamed() {
		this.answer = (topology) -> {
			topology.session("a", (keys) -> keys.put("url", this.broker.url()));
			topology.route("a", (route) -> {
				route.session("a");
				throw new IllegalStateException();
			});
		};
		RunningTopology instance = subscribed(start(), "a");

		snapshot(instance, "a", has(Reason.TOPOLOGY_ENTRY));
		assertOnlyOperatorsRead(instance, "a", "IllegalStateException");
	}

	@Test
	void aCustomerLearnsThatItsTopicFilterIsInvalid() {
		site("a", this.broker.url());
		RunningTopology instance = subscribed(start(), "a");
		this.topic = "t/#/x";

		assertThat(snapshot(instance, "a", has(Reason.TOPOLOGY_ENTRY)).toString()).contains("t/#/x");
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void aCustomerLearnsWhatItsBrokerSaysButNotWhatTheApplicationThrows(String preset) {
		try (MosquittoBroker strict = MosquittoBroker.builder().user("other", "other").start()) {
			site("refused", strict.url());
			site("unlucky", strict.url());
			RunningTopology instance = start(with(preset, FailingCredentials.class));

			Predicate<SessionSnapshot> failed = (snapshot) -> snapshot.lastError() != null;
			assertThat(snapshot(instance, "refused", failed).lastError()).contains("The broker refused");
			snapshot(instance, "unlucky", failed);
			assertOnlyOperatorsRead(instance, "unlucky", "SQLTransient");
		}
	}

	@Test
	void aRouteThatFailsToMoveShowsItsOldCustomerNothingOfTheNewOne() {
		site("a", this.broker.url());
		RunningTopology instance = subscribed(start(), "a");
		this.answer = (topology) -> {
			topology.session("a", (keys) -> keys.putAll(this.sites.get("a")));
			topology.session("acme", (keys) -> keys.putAll(this.sites.get("a")));
			topology.route("a", on("acme/#/x").andThen((route) -> route.session("acme")));
		};

		snapshot(instance, "a", has(Reason.TOPOLOGY_ENTRY));
		assertOnlyOperatorsRead(instance, "a", "acme");
	}

	@Test
	void aConnectionTestDoesNotTellWhatTheApplicationThrows(CapturedOutput log) {
		MqttTopologyManager manager = manager(start(application(FailingCredentials.class)));

		assertThatThrownBy(() -> manager.testConnection((keys) -> keys.put("url", this.broker.url())).join())
			.hasMessageContaining("operator")
			.hasMessageNotContaining("SQLTransient");
		assertThat(log).contains("SQLTransient");
	}

	@Test
	void aConnectionTestDoesNotTellWhatACustomizerThrows(CapturedOutput log) {
		MqttTopologyManager manager = manager(start(application(FailingCustomizer.class)));

		assertThatThrownBy(() -> manager.testConnection((keys) -> keys.put("url", this.broker.url())).join())
			.hasMessageContaining("operator")
			.hasMessageNotContaining("Jdbc");
		assertThat(log).contains("CannotGetJdbcConnectionException");
	}

	static class FailingCustomizer implements MqttSessionCustomizer {

		@Override
		public boolean appliesToProvidedSession(String session) {
			return true;
		}

		@Override
		public void customize(String session, SessionSettings.Builder builder) {
			throw new CannotGetJdbcConnectionException("down");
		}

	}

	static class FailingCredentials implements MqttCredentialsProvider {

		@Override
		public boolean appliesToProvidedSession(String session) {
			return !session.equals("refused");
		}

		@Override
		public MqttCredentials credentials() throws SQLException {
			throw new SQLTransientConnectionException();
		}

	}

}
