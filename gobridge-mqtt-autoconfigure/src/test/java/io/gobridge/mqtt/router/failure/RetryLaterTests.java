package io.gobridge.mqtt.router.failure;

import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics.FailureOutcome;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A message that is stored for later is acknowledged when that is durable, and handled
 * again until it succeeds or becomes a dead letter.
 */
class RetryLaterTests extends RouterFixture {

	private static final Duration FIRST = Duration.ofMinutes(1);

	private final RetriesInMemory store = new RetriesInMemory();

	private final HeldDeadLetters letters = new HeldDeadLetters();

	private int failures = Integer.MAX_VALUE;

	@BeforeEach
	void withStore() {
		this.deadLetters = this.letters;
		this.retryLater = new RetryLater(this.store, new RouterSettings.Retry(3, FIRST, 2, Duration.ofMinutes(3)), 2);
		this.router = router(AckOrder.RECEIVED, 8);
	}

	private MqttRouteDefinition flaky(String id) {
		return MqttRouteDefinition.builder(id).topic("a/#").onFailure(OnFailure.RETRY_LATER).handler((delivery) -> {
			this.handled.add(id);
			if (this.failures-- > 0) {
				throw new IllegalStateException("away");
			}
		}).build();
	}

	private void advance(Duration time) {
		// Threads of the handlers and of the session take turns.
		for (Duration passed = Duration.ZERO; passed.compareTo(time) < 0; passed = passed.plusSeconds(1)) {
			this.loop.advance(Duration.ofSeconds(1));
			runLanes();
		}
	}

	private InboundFlow.OfEpoch receive(String topic) {
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered(topic, "x", 1), 7, NONE);
		runLanes();
		this.loop.advance(Duration.ZERO);
		return epoch;
	}

	@Test
	void usesUpNoRetryDuringAnOutageThatTheRouteWaitsOut() {
		// The test's deliveries say that they arrived at the epoch.
		this.clock.setWrong(Duration.between(this.clock.now(), Instant.EPOCH));
		route(MqttRouteDefinition.builder("r")
			.topic("a/#")
			.onFailure(OnFailure.RETRY_LATER)
			.onOutage(OnOutage.WAIT)
			.handler((delivery) -> {
				this.handled.add("r");
				throw (this.handled.size() <= 3) ? new IllegalStateException("a bug") : new ConnectException();
			})
			.build());
		receive("a/1");
		advance(Duration.ofMinutes(10));
		assertThat(this.handled).hasSizeGreaterThan(50);
		assertThat(this.letters.records).isEmpty();
		advance(Duration.ofHours(1));
		assertThat(this.letters.records).hasSize(1);
	}

	@Test
	void isAcknowledgedWhenStoredAndHandledAgainAfterAWhile() {
		this.failures = 4;
		route(flaky("r"));
		receive("a/1");
		assertThat(this.handled).as("retries in place come first").hasSize(3);
		assertThat(this.connection.written).containsExactly("PUBACK 7");
		assertThat(this.router.storedRetries()).isOne();
		assertThat(this.router.statistics().failureCount("r", FailureOutcome.RETRY_LATER)).isOne();
		advance(FIRST.minusSeconds(2));
		assertThat(this.handled).hasSize(3);
		advance(Duration.ofSeconds(2));
		assertThat(this.handled).hasSize(4);
		advance(FIRST.multipliedBy(2).minusSeconds(2));
		assertThat(this.handled).hasSize(4);
		advance(Duration.ofSeconds(12));
		assertThat(this.handled).hasSize(5);
		assertThat(this.store.entries).isEmpty();
		assertThat(this.letters.records).isEmpty();
		assertThat(this.routes.get(0).snapshot().handled()).isOne();
	}

	@Test
	void isHandledInTimeAlthoughTheClockIsSetBack() {
		this.failures = 3;
		route(flaky("r"));
		receive("a/1");
		this.clock.setWrong(Duration.ofDays(-1));
		advance(FIRST);
		assertThat(this.handled).hasSize(4);
		assertThat(this.store.entries).isEmpty();
	}

	@Test
	void isHandledOnceAtATimeAlthoughTheClockIsSet() {
		this.failures = 3;
		route(flaky("r"));
		receive("a/1");
		this.loop.advance(FIRST);
		for (int days = -1; days <= 1; days++) {
			this.clock.setWrong(Duration.ofDays(days));
			this.loop.advance(Duration.ofMinutes(2));
		}
		runLanes();
		assertThat(this.handled).hasSize(4);
		advance(FIRST);
		assertThat(this.handled).hasSize(4);
		assertThat(this.store.entries).isEmpty();
	}

	@Test
	void becomesADeadLetterAfterTheLastRetry() {
		route(flaky("r"));
		receive("a/1");
		String id = this.store.entries.keySet().iterator().next();
		advance(Duration.ofMinutes(8));
		assertThat(this.handled).as("3 in place, 3 later").hasSize(6);
		assertThat(this.letters.records).singleElement().satisfies((letter) -> {
			assertThat(letter.id()).as("so that it is there once also after a crash").isEqualTo(id);
			assertThat(letter.metadata().attempts()).isEqualTo(6);
			assertThat(letter.metadata().exceptionMessage()).isEqualTo("away");
			assertThat(letter.delivery().payload()).asString().isEqualTo("x");
		});
		assertThat(this.store.entries).as("until the dead letter is durable").hasSize(1);
		this.letters.complete(0);
		assertThat(this.store.entries).isEmpty();
		assertThat(this.router.statistics().failureCount("r", FailureOutcome.DEAD_LETTERED)).isOne();
		advance(Duration.ofMinutes(8));
		assertThat(this.handled).hasSize(6);
	}

	@Test
	void whatNoRetryCanHelpIsADeadLetterAtOnce() {
		route(failing("r", "a/#", OnFailure.RETRY_LATER, new MqttConversionException("not JSON")));
		receive("a/1");
		assertThat(this.store.entries).isEmpty();
		assertThat(this.letters.records).singleElement()
			.satisfies((letter) -> assertThat(letter.metadata().code()).isEqualTo(DeadLetterCode.CONVERSION_FAILED));
	}

	@Test
	void whatFindsNoRoomIsADeadLetter() {
		route(flaky("r"));
		InboundFlow.OfEpoch epoch = receive("a/1");
		epoch.accept(delivered("a/2", "x", 1), 8, NONE);
		epoch.accept(delivered("a/3", "x", 1), 9, NONE);
		runLanes();
		assertThat(this.store.entries).hasSize(2);
		assertThat(this.letters.records).hasSize(1);
		this.letters.complete(0);
		assertThat(this.connection.written).containsExactly("PUBACK 7", "PUBACK 8", "PUBACK 9");
	}

	@Test
	void aStoreThatIsAwayIsAskedAgainAndNothingIsAcknowledgedMeanwhile() {
		this.store.failure = new IllegalStateException("no database");
		route(flaky("r"));
		receive("a/1");
		assertThat(this.connection.written).isEmpty();
		assertThat(this.degradations.current()).hasSize(1);
		this.store.failure = null;
		advance(Duration.ofSeconds(3));
		assertThat(this.connection.written).containsExactly("PUBACK 7");
		assertThat(this.letters.records).isEmpty();
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void whatWasHandledIsNotHandledAgainWhileItCannotBeRemoved() {
		this.failures = 3;
		route(flaky("r"));
		receive("a/1");
		this.loop.advance(FIRST.minusSeconds(1));
		this.loop.advance(Duration.ofSeconds(1));
		this.store.failure = new IllegalStateException("no database");
		runLanes();
		assertThat(this.handled).hasSize(4);
		advance(Duration.ofMinutes(5));
		this.store.failure = null;
		advance(Duration.ofMinutes(1));
		assertThat(this.handled).hasSize(4);
		assertThat(this.store.entries).isEmpty();
	}

	@Test
	void aPausedRouteIsWaitedForAndOneThatIsGoneIsNotWaitedForForever() {
		route(flaky("r"));
		receive("a/1");
		pauseRoute(this.routes.get(0));
		advance(Duration.ofHours(1));
		assertThat(this.store.entries.values()).singleElement()
			.satisfies((entry) -> assertThat(entry.retry().retries()).isZero());
		this.routes.clear();
		useRoutes(this.routes, plan());
		advance(Duration.ofMinutes(10));
		assertThat(this.letters.records).singleElement()
			.satisfies((letter) -> assertThat(letter.metadata().exceptionMessage()).isEqualTo("away"));
		assertThat(this.handled).hasSize(3);
	}

	@Test
	void whatIsUnderWayAtAStopIsDueAgain() {
		this.failures = 3;
		route(flaky("r"));
		receive("a/1");
		this.loop.advance(FIRST.minusSeconds(1));
		this.loop.advance(Duration.ofSeconds(1));
		this.router.quiesce();
		this.router.stop();
		runLanes();
		assertThat(this.handled).hasSize(3);
		Instant now = this.clock.now();
		assertThat(this.store.entries.values()).singleElement().satisfies((entry) -> {
			assertThat(entry.due()).isBeforeOrEqualTo(now);
			assertThat(entry.retry().retries()).isZero();
		});
	}

}
