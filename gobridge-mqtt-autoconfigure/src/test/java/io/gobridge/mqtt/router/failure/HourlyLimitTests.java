package io.gobridge.mqtt.router.failure;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.PoisonMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests which failed messages {@code dead-letter.hourly-limit-per-topic} drops, and which
 * it always keeps as dead letters.
 */
@Tag("slow")
@Tag("promise")
class HourlyLimitTests extends IsolatingRouterFixture {

	private static final int LIMIT = 3;

	private static final int HEALTHY = 20;

	private static final int FLOODER = 100;

	@BeforeEach
	void limit() {
		this.hourlyLimit = LIMIT;
		this.fault = (reading) -> (reading.device() >= FLOODER) ? unreadable() : null;
	}

	@ParameterizedTest
	@CsvSource({ "PLAIN,1", "PLAIN,10", "BATCH,10", "MANUAL,1", "FUTURE,1" })
	void eachFloodingTopicKeepsItsFirstDeadLetters(Style style, int flooders) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() >= FLOODER) ? own() : null;
		flood(flooders, 100);
		pass(Duration.ofSeconds(5));
		assertThat(IntStream.range(0, HEALTHY)).allMatch(this::isServed);
		assertThat(this.letters).hasSize(flooders * LIMIT);
		assertThat(dropped()).isEqualTo(flooders * (100L - LIMIT));
		assertThat(this.losses.all()).singleElement()
			.satisfies((loss) -> assertThat(this.losses.problem(loss)).contains("97 on 'meters/" + FLOODER + "'"));
		assertThat(this.routes.get(0).snapshot().dropped()).isEqualTo(dropped());
		assertThat(this.router.statistics().failureCount("readings", RouterStatistics.FailureOutcome.DROPPED))
			.isEqualTo(dropped());
	}

	@ParameterizedTest
	@EnumSource
	void aFailureWithAnotherCauseThanTheFloodGetsItsRetries(Style style) {
		deploy(readings(style));
		flood(1, 10);
		Set<Reading> failed = new HashSet<>();
		this.fault = (reading) -> (reading.device() == FLOODER && reading.number() % 2 == 1 && failed.add(reading))
				? own() : null;
		flood(1, 20);
		pass(Duration.ofSeconds(20));
		assertThat(this.stored.get(FLOODER)).hasSize(20);
		assertThat(dropped()).isEqualTo(10 - LIMIT);
	}

	@Test
	void eachCauseKeepsItsFirstDeadLettersWhateverItsTextsAre() {
		deploy(readings(Style.PLAIN));
		for (String state : List.of("23503", "22003")) {
			this.fault = (reading) -> (reading.device() == FLOODER)
					? new IllegalStateException(new SQLException("Refused " + reading, state)) : null;
			flood(1, 100);
		}
		assertThat(this.letters).hasSize(2 * LIMIT);
		assertThat(dropped()).isEqualTo(2 * (100 - LIMIT));
	}

	@Test
	void allUnreadablePayloadsHaveOneCause() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == FLOODER) ? new MqttConversionException("Not " + reading,
				(reading.number() % 2 == 0) ? new NumberFormatException() : null) : null;
		flood(1, 20);
		assertThat(this.letters).hasSize(LIMIT);
	}

	@Test
	void manyRareCausesDoNotEndTheLimitOfAFlood() {
		deploy(readings(Style.PLAIN));
		flood(1, 10);
		this.fault = (reading) -> (reading.device() == FLOODER) ? new SQLException("No", "230" + reading.number())
				: null;
		flood(1, 60);
		this.fault = (reading) -> (reading.device() == FLOODER) ? unreadable() : null;
		flood(1, 10);
		assertThat(this.letters).hasSize(LIMIT + 60);
	}

	@Test
	void aLimitBelowOneIsRefused() {
		this.hourlyLimit = 0;
		assertThatThrownBy(() -> deploy(readings(Style.PLAIN))).hasMessageContaining(HourlyLimit.KEY)
			.hasMessageContaining("1 or more");
	}

	@Test
	void withoutTheKeyNothingIsDropped() {
		this.hourlyLimit = null;
		deploy(readings(Style.PLAIN));
		flood(1, 50);
		assertOnlyGivenUp((reading) -> reading.device() == FLOODER);
	}

	@Test
	void eachHourHasItsOwnDeadLettersAndARestartBeginsAgain() {
		deploy(readings(Style.PLAIN));
		flood(1, 10);
		skip(Duration.ofMinutes(59));
		flood(1, 10);
		assertThat(this.letters).hasSize(LIMIT);
		skip(Duration.ofMinutes(1));
		flood(1, 10);
		assertThat(this.letters).hasSize(2 * LIMIT);
		startAgain();
		flood(1, 10);
		assertThat(this.letters).hasSize(3 * LIMIT);
	}

	@Test
	void aBacklogOfManyHoursIsNoFlood() {
		deploy(readings(Style.PLAIN));
		pauseRoute(this.routes.get(0));
		for (int hour = 0; hour < 10; hour++) {
			flood(1, LIMIT);
			skip(Duration.ofHours(1));
		}
		resumeRoute(this.routes.get(0));
		pass(STEP);
		assertOnlyGivenUp((reading) -> reading.device() == FLOODER);
	}

	@ParameterizedTest
	@EnumSource
	void aPayloadClassThatNoMessageFitsLosesNothing(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> unreadable();
		flood(1, 50);
		assertOnlyGivenUp((reading) -> true);
	}

	@Test
	void aBugThatBeginsWhileOnlyOneDeviceSendsLosesNothing() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == 0 && reading.number() != 1) ? unreadable() : null;
		send(0, 0);
		send(IntStream.range(1, HEALTHY));
		send(IntStream.generate(() -> 0).limit(50));
		assertThat(this.letters).hasSize(51);
	}

	@Test
	void theOnlyTopicIsNoEvidenceAgainstItself() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.number() % 2 == 0) ? unreadable() : null;
		send(IntStream.generate(() -> 0).limit(50));
		assertOnlyGivenUp((reading) -> reading.number() % 2 == 0);
	}

	@Test
	void goodMessagesWithinAFloodAreHandledAndDoNotEndTheLimit() {
		deploy(readings(Style.PLAIN));
		flood(1, 10);
		this.fault = (reading) -> (reading.number() % 2 == 0) ? unreadable() : null;
		send(IntStream.generate(() -> FLOODER).limit(50));
		assertThat(this.letters).hasSize(LIMIT);
		assertThat(this.stored.get(FLOODER)).hasSize(25);
	}

	@ParameterizedTest
	@EnumSource
	void aFloodingDeviceThatSometimesSucceedsBuildsNoBacklog(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() == FLOODER && reading.number() % 11 != 10) ? own() : null;
		for (int step = 0; step < 200; step++) {
			send(IntStream.generate(() -> FLOODER).limit(11));
			send(IntStream.of(step / 10).limit((step % 10 == 0) ? 1 : 0));
			pass(STEP);
		}
		assertThat(heldKeys()).isEmpty();
		assertThat(this.stored.get(FLOODER)).hasSize(200);
		assertThat(this.letters.size() + dropped()).isEqualTo(2000);
		assertThat(this.letters.size()).isLessThan(20);
	}

	@Test
	void aFewSuccessesDoNotMakeAFloodOfABugThatHitsTheFleet() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() < HEALTHY) ? unreadable() : null;
		for (int round = 0; round < 20; round++) {
			send(IntStream.range(0, HEALTHY + 2));
		}
		assertOnlyGivenUp((reading) -> reading.device() < HEALTHY);
	}

	@Test
	void heartbeatsOnFailingTopicsDoNotMakeAFloodOfABugThatHitsTheFleet() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.number() % 2 == 0) ? unreadable() : null;
		for (int round = 0; round < 20; round++) {
			send(IntStream.range(0, HEALTHY));
		}
		assertOnlyGivenUp((reading) -> reading.number() % 2 == 0);
	}

	@Test
	void theDropsEndWhenOtherTopicsFailOrHaveBeenSilentForAnHour() {
		deploy(readings(Style.PLAIN));
		flood(1, 10);
		this.fault = (reading) -> (reading.device() == FLOODER) ? unreadable() : databaseDown();
		flood(1, 10);
		assertThat(dropped()).as("the message before the outage").isEqualTo(10 - LIMIT + 1);
		this.fault = (reading) -> (reading.device() == FLOODER) ? unreadable() : null;
		passUntil(() -> heldKeys().isEmpty());
		skip(Duration.ofHours(1));
		send(IntStream.generate(() -> FLOODER).limit(50));
		assertThat(dropped()).isEqualTo(10 - LIMIT + 1);
	}

	@Test
	void theReportNamesTenTopicsAndCountsTheOthers() {
		deploy(readings(Style.PLAIN));
		send(IntStream.range(0, HEALTHY));
		flood(12, LIMIT + 2);
		assertThat(this.losses.problem(this.losses.all().get(0))).contains(": 24 (2 on 'meters/100', ")
			.endsWith("2 on 'meters/109', 4 on other topics)");
	}

	@Test
	void whatAnOperatorGivesUpIsKept() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.number() < 20 - reading.device()) ? own() : null;
		send(IntStream.range(0, 300).map((i) -> i % 10));
		pass(Duration.ofSeconds(5));
		assertThat(failures().giveUp(failures().inferredOutage().cause())).isTrue();
		pass(Duration.ofSeconds(5));
		assertOnlyGivenUp((reading) -> reading.number() < 20 - reading.device());
	}

	@Test
	void whatATestGivesUpOrHasBlamedIsKept() {
		deploy(readings(Style.PLAIN));
		Predicate<Reading> isBad = (reading) -> reading.device() < 10 && reading.number() < 7;
		this.fault = (reading) -> isBad.test(reading) ? own() : null;
		send(IntStream.range(0, 100).map((i) -> i % 10));
		for (int second = 0; second < 340; second++) {
			send(10);
			pass(Duration.ofSeconds(1));
		}
		assertThat(failures().blamedCauses()).hasSize(1);
		assertOnlyGivenUp(isBad);
	}

	@ParameterizedTest
	@ValueSource(strings = { "08001", "55P03" })
	void whatTheTimeoutOfAnOutageGivesUpIsKept(String state) {
		this.outageTimeout = Duration.ofSeconds(2);
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == FLOODER) ? new SQLException("No", state) : null;
		flood(1, 10);
		for (int second = 0; second < 100; second++) {
			send(0);
			pass(Duration.ofSeconds(1));
		}
		assertOnlyGivenUp((reading) -> reading.device() == FLOODER);
	}

	@Test
	void rejectedMessagesCountTowardsTheLimit() {
		deploy(MqttRouteDefinition.builder("readings")
			.topic("meters/#")
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				if (Reading.of(delivery).device() == FLOODER) {
					acknowledgment.reject("It is implausible");
				}
				else {
					acknowledgment.acknowledge();
				}
			}));
		flood(1, 10);
		assertThat(this.letters).hasSize(LIMIT);
		assertThat(dropped()).isEqualTo(10 - LIMIT);
	}

	@Test
	void storedRetriesCountTowardsTheLimitWhenTheyAreGivenUp() {
		RetriesInMemory retries = new RetriesInMemory();
		Duration delay = Duration.ofSeconds(30);
		this.retryLater = new RetryLater(retries, new RouterSettings.Retry(1, delay, 1, delay), 1000);
		deploy(readings(Style.PLAIN).onFailure(OnFailure.RETRY_LATER));
		this.fault = (reading) -> (reading.device() == FLOODER) ? own() : null;
		flood(1, 100);
		assertThat(retries.entries).hasSize(100);
		passUntil(retries.entries::isEmpty);
		assertThat(this.letters).hasSize(LIMIT);
		assertThat(dropped()).isEqualTo(100 - LIMIT);
	}

	@ParameterizedTest
	@EnumSource(names = { "PAYLOAD", "MALFORMED" })
	void poisonMessagesOfARouteCountTowardsTheLimit(ConnectionListener.Poison kind) {
		deploy(readings(Style.PLAIN));
		for (int i = 0; i < 10; i++) {
			for (String topic : List.of("meters/" + FLOODER, "without/route")) {
				epoch().poison(new PoisonMessage(kind, "not allowed", 0, arrival(topic, "cut"), 1000, nextPacketId()));
			}
			send(0);
		}
		assertThat(this.letters).hasSize(LIMIT + 10);
		assertThat(dropped()).isEqualTo(10 - LIMIT);
		assertThat(this.connection.written).hasSize(30);
	}

	/**
	 * Sends, in each step, one message from every flooding device and then one from a
	 * healthy device.
	 */
	private void flood(int flooders, int steps) {
		for (int step = 0; step < steps; step++) {
			send(IntStream.range(FLOODER, FLOODER + flooders));
			send(step % HEALTHY);
			pass(STEP);
		}
	}

	private void skip(Duration time) {
		this.loop.advance(time);
		work();
	}

	private long dropped() {
		return this.losses.count(Loss.FLOOD_DROPPED);
	}

}
