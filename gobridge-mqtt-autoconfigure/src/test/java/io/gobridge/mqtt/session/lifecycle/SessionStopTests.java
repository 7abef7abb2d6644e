package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests for stopping a {@link ManagedSession} in every state.
 */
@ExtendWith(OutputCaptureExtension.class)
class SessionStopTests {

	private final SessionFixture fixture = new SessionFixture(
			(settings) -> settings.drainTimeout(Duration.ofSeconds(10)));

	private boolean stopped;

	private void stop() {
		this.fixture.session.stop(() -> this.stopped = true);
		this.fixture.loop.runReady();
	}

	private void assertStopped() {
		assertThat(this.stopped).isTrue();
		assertThat(this.fixture.state()).isEqualTo(SessionState.STOPPED);
		assertThat(this.fixture.session.isRunning()).isFalse();
		assertThat(this.fixture.loop.isClosed()).isTrue();
		assertThat(this.fixture.loop.delays()).isEmpty();
		assertThat(this.fixture.told).contains("quiesce", "inbound stop", "outbound stop");
		assertThat(this.fixture.connector.open()).isZero();
		int dials = this.fixture.dials();
		this.fixture.advance(Duration.ofHours(1));
		assertThat(this.fixture.dials()).isEqualTo(dials);
	}

	@Test
	void neverStarted() {
		stop();
		assertThat(this.stopped).isTrue();
		assertThat(this.fixture.state()).isEqualTo(SessionState.STOPPED);
		assertThat(this.fixture.told).isEmpty();
	}

	@Test
	void beforeTheSessionThreadHasBegun() {
		this.fixture.session.start();
		this.fixture.session.stop(() -> this.stopped = true);
		this.fixture.loop.runReady();
		assertStopped();
	}

	@Test
	@Tag("slow")
	void aStartBehindAnAbandonedStopDials() {
		SessionFixture abandoned = new SessionFixture((settings) -> settings.drainTimeout(Duration.ZERO)).connected();
		AtomicBoolean over = new AtomicBoolean();
		// The session thread runs nothing of this stop.
		abandoned.session.stop(() -> over.set(true));
		await().atMost(Duration.ofSeconds(20)).untilTrue(over);
		abandoned.start();
		assertThat(abandoned.state()).isEqualTo(SessionState.CONNECTING);
		assertThat(abandoned.dials()).isEqualTo(2);
		assertThat(abandoned.connector.dials().get(0).written()).contains("DISCONNECT 0 within PT0S");
		abandoned.accept(true);
		assertThat(abandoned.state()).isEqualTo(SessionState.ACTIVE);
	}

	@Test
	void whileDialling() {
		this.fixture.start();
		stop();
		assertThat(this.fixture.connector.last().written()).containsExactly("DISCONNECT 0 within PT0S");
		assertStopped();
		assertThat(this.fixture.session.firstConnection()).isCompletedExceptionally();
		assertThat(this.fixture.eventNames()).isEmpty();
	}

	@Test
	void whileDiallingAPeerThatStaysSilent() {
		this.fixture.start();
		this.fixture.connector.last().deaf();
		stop();
		assertThat(this.stopped).isFalse();
		this.fixture.advance(Duration.ofSeconds(1));
		this.fixture.connector.last().end(ScriptedConnector.lost());
		assertStopped();
	}

	@Test
	void whileBackingOff() {
		this.fixture.start();
		this.fixture.end(ScriptedConnector.unreachable());
		stop();
		assertStopped();
	}

	@Test
	void whileReconciling() {
		this.fixture.reconciler.outcome = null;
		this.fixture.connected();
		CompletableFuture<Reconciler.Outcome> reconcile = this.fixture.session.reconcile();
		stop();
		assertStopped();
		assertThat(reconcile).isCompletedExceptionally();
		this.fixture.reconciler.finish(Reconciler.Outcome.CONVERGED);
		assertThat(this.fixture.state()).isEqualTo(SessionState.STOPPED);
	}

	@Test
	void waitsForHandlersBeforeDisconnect() {
		this.fixture.connected();
		this.fixture.inbound.idle = false;
		stop();
		this.fixture.advance(Duration.ofSeconds(2));
		assertThat(this.fixture.told).contains("quiesce").doesNotContain("inbound stop");
		assertThat(this.fixture.connector.last().written()).isEmpty();
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
		this.fixture.inbound.idle = true;
		this.fixture.advance(Duration.ofMillis(10));
		assertThat(this.fixture.connector.last().written()).containsExactly("DISCONNECT 0 within PT1S");
		assertStopped();
	}

	@Test
	void handlersThatDoNotEndAreLeft(CapturedOutput output) {
		this.fixture.connected();
		this.fixture.inbound.idle = false;
		stop();
		this.fixture.advance(Duration.ofSeconds(10).minusMillis(1));
		assertThat(this.stopped).isFalse();
		this.fixture.advance(Duration.ofMillis(1));
		assertStopped();
		assertThat(output).contains("Handlers still run after 10 s, the oldest for the message on 'a'.");
	}

	@Test
	void brokerThatIsStalled() {
		this.fixture.connected();
		this.fixture.connector.last().deaf();
		stop();
		this.fixture.advance(Duration.ofSeconds(2).minusNanos(1));
		assertThat(this.stopped).isFalse();
		this.fixture.advance(Duration.ofNanos(1));
		assertThat(this.stopped).isTrue();
		assertThat(this.fixture.told).contains("retired 1 true", "inbound stop");
	}

	@Test
	void everythingHangsAtOnce() {
		this.fixture.connected();
		this.fixture.connector.last().deaf();
		this.fixture.inbound.idle = false;
		stop();
		this.fixture
			.advance(Duration.ofSeconds(10).plus(GracefulStop.overhead(this.fixture.inbound, SessionLeadership.NONE)));
		assertThat(this.stopped).isTrue();
	}

	@Test
	void connectionThatEndsDuringTheDrain() {
		this.fixture.connected();
		this.fixture.inbound.idle = false;
		stop();
		this.fixture.end(ScriptedConnector.lost());
		assertThat(this.fixture.told).contains("retired 1 true").doesNotContain("inbound stop");
		this.fixture.inbound.idle = true;
		this.fixture.advance(Duration.ofMillis(10));
		assertStopped();
		assertThat(this.fixture.eventNames()).endsWith("MqttSessionDisconnectedEvent");
	}

	@Test
	void connackThatRacesTheStopOpensNothing() {
		this.fixture.start();
		this.fixture.connector.last().deaf();
		stop();
		this.fixture.accept(true);
		assertThat(this.fixture.inbound.epochs).isEmpty();
		this.fixture.end(ScriptedConnector.lost());
		assertStopped();
		assertThat(this.fixture.told).containsExactly("quiesce", "outbound quiesce", "inbound stop", "outbound stop");
	}

	@Test
	void connackBeforeTheStopThatTheSessionThreadSeesBehindIt() {
		this.fixture.start();
		this.fixture.session.stop(() -> this.stopped = true);
		this.fixture.connector.last().accept(true);
		this.fixture.loop.runReady();
		assertStopped();
		assertThat(this.fixture.told).containsExactly("open 1", "giveBack 1", "quiesce", "outbound quiesce",
				"retired 1 true", "inbound stop", "outbound stop");
	}

	@Test
	void withoutHandlersTheConnectionStaysForThosePublishing() {
		this.fixture.connected();
		this.fixture.session.quiesce(() -> this.fixture.told.add("handled"));
		this.fixture.loop.runReady();
		this.fixture.advance(Duration.ofMinutes(5));
		assertThat(this.fixture.told).endsWith("quiesce", "handled");
		assertThat(this.fixture.connector.last().written()).isEmpty();
		assertThat(this.fixture.connector.open()).isOne();
		assertThat(this.fixture.session.isStopping()).isTrue();
		stop();
		assertThat(this.fixture.told).endsWith("outbound quiesce", "giveBack 1", "retired 1 true", "outbound retired 1",
				"inbound stop", "outbound stop");
		assertStopped();
	}

	@Test
	void publishesThatAreNotAnsweredAreWaitedFor() {
		this.fixture.connected();
		this.fixture.outbound.idle = false;
		stop();
		this.fixture.advance(Duration.ofSeconds(4));
		assertThat(this.fixture.connector.last().written()).isEmpty();
		this.fixture.outbound.idle = true;
		this.fixture.advance(Duration.ofMillis(10));
		assertThat(this.fixture.connector.last().written()).containsExactly("DISCONNECT 0 within PT1S");
		assertStopped();
	}

	@Test
	void publishesHaveTheTimeThatTheHandlersLeft() {
		this.fixture.connected();
		this.fixture.inbound.idle = false;
		this.fixture.outbound.idle = false;
		this.fixture.session.quiesce(() -> {
		});
		this.fixture.loop.runReady();
		this.fixture.advance(Duration.ofSeconds(7));
		this.fixture.inbound.idle = true;
		// What others take in between, the web server for one, is not counted.
		this.fixture.advance(Duration.ofMinutes(1));
		stop();
		this.fixture.advance(Duration.ofMillis(2980));
		assertThat(this.stopped).isFalse();
		this.fixture.advance(Duration.ofMillis(20));
		assertStopped();
	}

	@Test
	void publishesAreNotWaitedForWithoutAConnection() {
		this.fixture.connected();
		this.fixture.outbound.idle = false;
		stop();
		this.fixture.end(ScriptedConnector.lost());
		assertStopped();
	}

	@Test
	void publishesAreNotWaitedForWhileBackingOff() {
		this.fixture.start();
		this.fixture.end(ScriptedConnector.unreachable());
		this.fixture.outbound.idle = false;
		stop();
		assertStopped();
	}

	@Test
	void whatWasPublishedBeforeTheFirstConnackIsSent() {
		this.fixture.start();
		this.fixture.outbound.idle = false;
		stop();
		assertThat(this.stopped).isFalse();
		this.fixture.accept(false);
		assertThat(this.fixture.told).contains("outbound open 1").doesNotContain("reconcile 1");
		this.fixture.outbound.idle = true;
		this.fixture.advance(Duration.ofMillis(10));
		assertStopped();
	}

	@Test
	void whatWasPublishedBeforeTheHistoryWasReadIsSent() {
		CompletableFuture<Void> reading = new CompletableFuture<>();
		this.fixture.history.loaded = reading;
		this.fixture.start();
		this.fixture.outbound.idle = false;
		stop();
		reading.complete(null);
		this.fixture.loop.runReady();
		this.fixture.accept(false);
		assertThat(this.fixture.told).contains("outbound open 1");
		this.fixture.outbound.idle = true;
		this.fixture.advance(Duration.ofMillis(10));
		assertStopped();
	}

	@Test
	void aPeerThatStaysSilentHoldsAnUnsentPublishNoLongerThanTheDrainTimeout() {
		this.fixture.start();
		this.fixture.outbound.idle = false;
		stop();
		this.fixture.advance(Duration.ofSeconds(10));
		assertThat(this.fixture.connector.last().written()).containsExactly("DISCONNECT 0 within PT0S");
		assertStopped();
	}

	@Test
	void stopWhileTheHandlersEndIsOneStop() {
		this.fixture.connected();
		this.fixture.inbound.idle = false;
		this.fixture.session.quiesce(() -> this.fixture.told.add("handled"));
		stop();
		assertThat(this.fixture.told).doesNotContain("handled", "outbound quiesce");
		this.fixture.inbound.idle = true;
		this.fixture.advance(Duration.ofMillis(10));
		assertThat(this.fixture.told).containsSubsequence("quiesce", "handled", "outbound quiesce");
		assertStopped();
	}

	@Test
	void stopTwiceIsOneStop() {
		this.fixture.connected();
		this.fixture.session.stop(() -> this.fixture.told.add("first"));
		this.fixture.session.stop(() -> this.fixture.told.add("second"));
		stop();
		assertStopped();
		assertThat(this.fixture.told).containsOnlyOnce("quiesce", "inbound stop", "first", "second");
		assertThat(this.fixture.session.stop()).isCompleted();
	}

	@Test
	void requestsEndWithTheSession() {
		this.fixture.connected();
		CompletableFuture<Void> reconnect = this.fixture.session.reconnect();
		this.fixture.loop.runReady();
		stop();
		assertStopped();
		assertThat(reconnect).isCompletedExceptionally();
		assertThat(this.fixture.session.reconnect()).isCompletedExceptionally();
		assertThat(this.fixture.session.reconcile()).isCompletedExceptionally();
	}

	@Test
	void startsAgain() {
		this.fixture.connected();
		stop();
		this.fixture.start();
		this.fixture.accept(true);
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
		assertThat(this.fixture.session.firstConnection()).isCompleted();
		assertThat(this.fixture.session.snapshot().epoch()).isEqualTo(2);
		this.stopped = false;
		stop();
		assertStopped();
	}

	@Test
	void reconcilesAfterARunThatEndedBetweenStopAndStart() {
		this.fixture.reconciler.outcome = null;
		this.fixture.connected();
		stop();
		this.fixture.reconciler.finish(Reconciler.Outcome.FAILED);
		this.fixture.start();
		this.fixture.accept(true);
		assertThat(this.fixture.reconciler.runs).hasSize(2);
		this.fixture.reconciler.finish(Reconciler.Outcome.CONVERGED);
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
	}

	@Test
	void reconcilesAfterARunThatOutlivesStopAndStart() {
		this.fixture.reconciler.outcome = null;
		this.fixture.connected();
		stop();
		this.fixture.start();
		this.fixture.accept(true);
		assertThat(this.fixture.reconciler.runs).hasSize(1);
		this.fixture.reconciler.finish(Reconciler.Outcome.FAILED);
		assertThat(this.fixture.reconciler.runs).hasSize(2);
		this.fixture.reconciler.finish(Reconciler.Outcome.CONVERGED);
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
	}

	@Test
	void startWhileStoppingIsRefused() {
		this.fixture.connected();
		this.fixture.inbound.idle = false;
		stop();
		assertThatIllegalStateException().isThrownBy(this.fixture.session::start)
			.withMessage("Session 'default' is being stopped");
	}

	@Test
	void startTwiceIsOneStart() {
		this.fixture.connected();
		this.fixture.start();
		assertThat(this.fixture.dials()).isEqualTo(1);
	}

}
