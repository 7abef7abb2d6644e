package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;

import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.OnLoss;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionLostEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for what a {@link ManagedSession} asks of the broker's session and makes of the
 * answer.
 */
@ExtendWith(OutputCaptureExtension.class)
class SessionPresentTests {

	private SessionFixture fixture = new SessionFixture();

	private void reconnect(boolean sessionPresent) {
		this.fixture.end(ScriptedConnector.lost());
		this.fixture.advance(this.fixture.delay());
		this.fixture.accept(sessionPresent);
	}

	@Test
	void persistentSessionIsResumed() {
		this.fixture.connected();
		reconnect(true);
		assertThat(this.fixture.connector.dials()).allSatisfy((dial) -> {
			assertThat(dial.request().cleanStart()).isFalse();
			assertThat(dial.request().sessionExpiry()).isEqualTo(604800);
			assertThat(dial.request().clientId()).isEqualTo("me");
		});
		assertThat(this.fixture.session.snapshot().sessionsLost()).isZero();
		assertThat(this.fixture.events).filteredOn(MqttSessionConnectedEvent.class::isInstance)
			.map((event) -> ((MqttSessionConnectedEvent) event).sessionPresent())
			.containsExactly(false, true);
	}

	@Test
	void ephemeralSessionAlwaysStartsClean() {
		this.fixture = new SessionFixture((settings) -> settings.mode(SessionMode.EPHEMERAL));
		this.fixture.connected();
		reconnect(false);
		assertThat(this.fixture.connector.dials()).allSatisfy((dial) -> {
			assertThat(dial.request().cleanStart()).isTrue();
			assertThat(dial.request().sessionExpiry()).isZero();
		});
		assertThat(this.fixture.session.snapshot().sessionsLost()).isZero();
		assertThat(this.fixture.lastError()).isNull();
	}

	@Test
	void firstConnectionLosesNothing() {
		this.fixture.connected();
		assertThat(this.fixture.session.snapshot().sessionsLost()).isZero();
		assertThat(this.fixture.eventNames()).doesNotContain("MqttSessionLostEvent");
	}

	@Test
	void aLostSessionStopsWhereThatIsWantedAndGoesOnWhenSomebodyHasDecided(CapturedOutput output) {
		this.fixture = new SessionFixture((settings) -> settings.onLoss(OnLoss.STOP)).connected();
		this.fixture.told.clear();
		reconnect(false);
		assertThat(this.fixture.state()).isEqualTo(SessionState.MIGRATION_REQUIRED);
		assertThat(this.fixture.session.snapshot().sessionsLost()).isOne();
		assertThat(this.fixture.eventNames()).contains("MqttSessionLostEvent", "MqttMigrationRequiredEvent");
		assertThat(this.fixture.told).noneMatch((what) -> what.startsWith("outbound open"));
		assertThat(this.fixture.connector.last().written()).containsExactly("DISCONNECT 0 within PT1S");
		assertThat(output).contains("gobridge.mqtt.session.on-loss=continue");
		this.fixture.advance(Duration.ofHours(1));
		assertThat(this.fixture.dials()).isEqualTo(2);
		this.fixture.session.reconnect();
		this.fixture.loop.runReady();
		this.fixture.accept(true);
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
	}

	private MqttSessionLostEvent theLoss() {
		return (MqttSessionLostEvent) this.fixture.events.stream()
			.filter(MqttSessionLostEvent.class::isInstance)
			.findFirst()
			.orElseThrow();
	}

	@Test
	void aSessionThatIsRecordedAndNotThereWasLostWhileTheApplicationWasDown(CapturedOutput output) {
		this.fixture.history.recorded = true;
		this.fixture.history.expired = true;
		this.fixture.connected();
		assertThat(this.fixture.session.snapshot().sessionsLost()).isOne();
		assertThat(theLoss().duringDowntime()).isTrue();
		assertThat(theLoss().expired()).isTrue();
		assertThat(output).contains("was lost while the application was down")
			.contains("set a longer gobridge.mqtt.session.expiry", "runbooks.md#session-lost");
		reconnect(true);
		assertThat(this.fixture.history.seen).containsExactly("connected, kept for 604800 s", "disconnected",
				"connected, kept for 604800 s");
	}

	@Test
	void aSessionThatIsRecordedAndThereIsNoLoss() {
		this.fixture.history.recorded = true;
		this.fixture.session.start();
		this.fixture.loop.runReady();
		this.fixture.accept(true);
		assertThat(this.fixture.session.snapshot().sessionsLost()).isZero();
	}

	@Test
	void aLossOfThisProcessIsNotOneOfTheDowntime() {
		this.fixture.connected();
		reconnect(false);
		assertThat(theLoss().duringDowntime()).isFalse();
		assertThat(theLoss().expired()).isFalse();
	}

	@Test
	void lostSessionIsToldUntilReconciled() {
		this.fixture.connected();
		this.fixture.reconciler.outcome = null;
		reconnect(false);
		assertThat(this.fixture.session.statistics().sessionsLost()).isEqualTo(1);
		assertThat(this.fixture.session.snapshot().sessionsLost()).isEqualTo(1);
		assertThat(this.fixture.eventNames()).endsWith("MqttSessionConnectedEvent", "MqttSessionLostEvent");
		assertThat(this.fixture.lastError()).isEqualTo("the broker had not kept the session (Session Present = 0)");
		this.fixture.reconciler.finish(Reconciler.Outcome.DEGRADED);
		assertThat(this.fixture.lastError()).isNotNull();
		this.fixture.session.reconcile();
		this.fixture.loop.runReady();
		this.fixture.reconciler.finish(Reconciler.Outcome.CONVERGED);
		assertThat(this.fixture.lastError()).isNull();
	}

	/** What is larger most brokers drop without a word. */
	@Test
	void theLargestMessageThatComesIsShownAtTheStart(CapturedOutput output) {
		this.fixture = new SessionFixture((settings) -> settings.maxPayloadSize(256 << 10));
		this.fixture.connected();
		assertThat(output).contains("Payloads may have up to 256 KiB (gobridge.mqtt.session.max-payload-size)");
	}

	@Test
	void cleanStartIsForTheFirstConnectionOfTheProcess(CapturedOutput output) {
		this.fixture = new SessionFixture((settings) -> settings.cleanStart(true));
		this.fixture.start();
		this.fixture.end(ScriptedConnector.unreachable());
		this.fixture.advance(this.fixture.delay());
		this.fixture.accept(false);
		reconnect(true);
		assertThat(this.fixture.connector.dials()).map((dial) -> dial.request().cleanStart())
			.containsExactly(true, true, false);
		assertThat(output).containsOnlyOnce("Session 'default' starts clean");
		assertThat(this.fixture.session.snapshot().sessionsLost()).isZero();
		this.fixture.session.stop(() -> {
		});
		this.fixture.loop.runReady();
		this.fixture.start();
		assertThat(this.fixture.connector.last().request().cleanStart()).isFalse();
	}

	@Test
	void shorterExpiryOfTheBrokerIsLoggedOnce(CapturedOutput output) {
		this.fixture.start();
		this.fixture.connector.last().accept(ScriptedConnector.ack(false, 3600L, null));
		this.fixture.loop.runReady();
		this.fixture.end(ScriptedConnector.lost());
		this.fixture.advance(this.fixture.delay());
		this.fixture.connector.last().accept(ScriptedConnector.ack(true, 3600L, null));
		this.fixture.loop.runReady();
		assertThat(output)
			.containsOnlyOnce("keeps session 'default' for 3600 s without a connection, not for 604800 s");
	}

	@ParameterizedTest
	@CsvSource({ "7, INFO", "3, WARN" })
	void shorterExpiryIsAWarningOnlyIfTheUserHasChosenIt(int days, String level, CapturedOutput output) {
		this.fixture = new SessionFixture((settings) -> settings.expiry(Duration.ofDays(days)));
		this.fixture.start();
		this.fixture.connector.last().accept(ScriptedConnector.ack(false, 86_400L, null));
		this.fixture.loop.runReady();
		assertThat(output.getAll().lines()).filteredOn((line) -> line.contains("for 86400 s without a connection"))
			.singleElement()
			.asString()
			.contains(level);
		assertThat(this.fixture.history.seen).containsExactly("connected, kept for 86400 s");
	}

	@Test
	void assignedClientIdentifierIsShown() {
		this.fixture = new SessionFixture((settings) -> settings.mode(SessionMode.EPHEMERAL).clientId(""));
		this.fixture.start();
		this.fixture.connector.last().accept(ScriptedConnector.ack(false, null, "auto-1"));
		this.fixture.loop.runReady();
		assertThat(this.fixture.session.snapshot().clientId()).isEqualTo("auto-1");
		this.fixture.end(ScriptedConnector.lost());
		assertThat(this.fixture.session.snapshot().clientId()).isEmpty();
	}

	@Test
	void willDelayBeyondTheExpiryIsWarned(CapturedOutput output) {
		this.fixture = new SessionFixture((settings) -> settings.expiry(Duration.ofSeconds(60))
			.will(new ConnectRequest.Will("gone", new byte[0], 1, false, 61L)));
		this.fixture.start();
		assertThat(output).contains("the will is published after 60 s");
	}

	@Test
	void credentialsNeverReachTheLog(CapturedOutput output) {
		this.fixture = new SessionFixture(
				(settings) -> settings.credentials(MqttCredentialsProvider.of("user-x", "s3cr3t")));
		this.fixture.connected();
		this.fixture.end(ScriptedConnector.refused(0x86));
		this.fixture.session.stop(() -> {
		});
		this.fixture.loop.runReady();
		assertThat(output).contains("is connected to mqtt://localhost:1883").doesNotContain("s3cr3t", "user-x");
		assertThat(this.fixture.session.settings().toString() + this.fixture.session
				+ this.fixture.session.settings().credentials())
			.doesNotContain("s3cr3t", "user-x");
	}

}
