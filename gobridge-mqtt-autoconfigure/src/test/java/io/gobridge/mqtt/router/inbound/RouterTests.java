package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Dispatch and settlement, stepped: lanes run only when the test lets them.
 */
@ExtendWith(OutputCaptureExtension.class)
class RouterTests extends RouterFixture {

	@Test
	void isAcknowledgedAfterItsHandlerAndNotBefore() {
		route(automatic("r", "a/#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "x", 1), 7, NONE);
		epoch.accept(delivered("a/1", "y", 2), 8, NONE);
		assertThat(this.connection.written).isEmpty();
		runLanes();
		assertThat(this.handled).containsExactly("r:x", "r:y");
		assertThat(this.connection.written).containsExactly("PUBACK 7", "PUBREC 8");
		epoch.released(8);
		assertThat(this.connection.written).endsWith("PUBCOMP 8");
	}

	@Test
	void acknowledgementsLeaveInOrderOfReceiptWhateverOrderTheyAreSettledIn() {
		route(manual("r", "a/#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int id = 1; id <= 3; id++) {
			epoch.accept(delivered("a", "m" + id, 1), id, NONE);
		}
		runLanes();
		CompletableFuture<SettlementResult> third = this.acknowledgments.get(2).acknowledge();
		CompletableFuture<SettlementResult> second = this.acknowledgments.get(1).acknowledge();
		assertThat(this.connection.written).isEmpty();
		assertThat(third).isNotDone();
		this.acknowledgments.get(0).acknowledge();
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
		assertThat(second).isCompletedWithValue(SettlementResult.WRITTEN);
		assertThat(third).isCompletedWithValue(SettlementResult.WRITTEN);
	}

	@Test
	void settledOrderWritesAtOnce() {
		this.router = router(AckOrder.SETTLED, 8);
		route(manual("r", "a/#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		epoch.accept(delivered("a", "2", 1), 2, NONE);
		runLanes();
		assertThat(this.acknowledgments.get(1).acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
		assertThat(this.connection.written).containsExactly("PUBACK 2");
	}

	@Test
	void settlesOnce() {
		route(manual("r", "a"));
		open(1, false).accept(delivered("a", "1", 1), 1, NONE);
		runLanes();
		Acknowledgment acknowledgment = this.acknowledgments.get(0);
		assertThat(acknowledgment.acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
		assertThat(acknowledgment.acknowledge()).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		assertThat(acknowledgment.reject("late")).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		assertThat(acknowledgment.redeliver()).isCompletedWithValue(SettlementResult.ALREADY_SETTLED);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.statistics().resultCount(SettlementResult.ALREADY_SETTLED)).isEqualTo(3);
	}

	@Test
	void severalRoutesSettleOneDelivery() {
		route(automatic("one", "a/+"));
		route(manual("two", "a/#"));
		open(1, false).accept(delivered("a/b", "x", 1), 9, NONE);
		runLanes();
		assertThat(this.handled).containsExactlyInAnyOrder("one:x", "two:x");
		assertThat(this.connection.written).isEmpty();
		this.acknowledgments.get(0).acknowledge();
		assertThat(this.connection.written).containsExactly("PUBACK 9");
	}

	@Test
	void caseB29OneCopyPerOverlappingFilterRunsEachHandlerOnce() {
		route(automatic("exact", "h/1/w"));
		route(automatic("wild", "h/+/w"));
		SubscriptionPlan plan = plan();
		int exact = identifier(plan, "h/1/w");
		int wild = identifier(plan, "h/+/w");
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("h/1/w", "x", 1), 1, new int[] { exact });
		epoch.accept(delivered("h/1/w", "x", 1), 2, new int[] { wild });
		runLanes();
		assertThat(this.handled).containsExactlyInAnyOrder("exact:x", "wild:x");
		this.handled.clear();
		epoch.accept(delivered("h/1/w", "y", 1), 3, new int[] { wild, exact });
		runLanes();
		assertThat(this.handled).containsExactlyInAnyOrder("exact:y", "wild:y");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
	}

	@Test
	void anIdentifierThatNobodyKnowsOrThatNamesAnotherFilterFallsBackToTheTopic() {
		route(automatic("a", "a/#"));
		route(automatic("b", "b/#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "unknown", 1), 1, new int[] { 12345 });
		epoch.accept(delivered("a/1", "wrong", 1), 2, new int[] { identifier(plan(), "b/#") });
		runLanes();
		assertThat(this.handled).containsExactly("a:unknown", "a:wrong");
	}

	@Test
	void aLateSettlementOfAnEndedConnectionWritesNothing() {
		route(manual("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 1), 1, NONE);
		runLanes();
		retire(first);
		InboundFlow.OfEpoch second = open(2, true);
		second.accept(delivered("a", "1", 1), 1, NONE);
		assertThat(this.acknowledgments.get(0).acknowledge()).isCompletedWithValue(SettlementResult.STALE);
		assertThat(this.connection.written).isEmpty();
		runLanes();
		this.acknowledgments.get(1).acknowledge();
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.statistics().resultCount(SettlementResult.STALE)).isOne();
	}

	@Test
	void aFutureThatWaitsBehindTheHeadOfAnEndedConnectionIsStale() {
		route(manual("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 1), 1, NONE);
		first.accept(delivered("a", "2", 1), 2, NONE);
		runLanes();
		CompletableFuture<SettlementResult> second = this.acknowledgments.get(1).acknowledge();
		assertThat(second).isNotDone();
		retire(first);
		assertThat(second).isCompletedWithValue(SettlementResult.STALE);
		assertThat(this.acknowledgments.get(0).acknowledge()).isCompletedWithValue(SettlementResult.STALE);
		assertThat(this.connection.written).isEmpty();
	}

	@Test
	void whatHasNotBegunIsGivenBackWhenTheConnectionEnds() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 1), 1, NONE);
		first.accept(delivered("a", "2", 2), 2, NONE);
		first.accept(delivered("b", "pending", 1), 3, NONE);
		retire(first);
		assertThat(this.router.statistics().count(Event.STALE_PURGED)).isEqualTo(3);
		InboundFlow.OfEpoch second = open(2, true);
		second.accept(delivered("a", "1", 1), 1, NONE);
		second.accept(delivered("a", "2", 2), 2, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:1", "r:2");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBREC 2");
		assertThat(this.router.snapshot().pending()).isZero();
	}

	@Test
	void caseB21AQos2MessageWhosePubrecWasLostIsNotHandledAgain() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 2), 5, NONE);
		runLanes();
		retire(first);
		InboundFlow.OfEpoch second = open(2, true);
		second.accept(again("a", "1", 2), 5, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:1");
		assertThat(this.connection.written).containsExactly("PUBREC 5", "PUBREC 5");
		second.released(5);
		second.released(5);
		assertThat(this.connection.written).endsWith("PUBCOMP 5", "PUBCOMP 5 0x92");
	}

	@Test
	void aQos2MessageThatComesAgainWhileItsHandlerRunsIsAnsweredWhenTheHandlerIsDone() {
		route(manual("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 2), 5, NONE);
		runLanes();
		retire(first);
		InboundFlow.OfEpoch second = open(2, true);
		second.accept(again("a", "1", 2), 5, NONE);
		runLanes();
		assertThat(this.handled).hasSize(1);
		assertThat(this.connection.written).isEmpty();
		assertThat(this.acknowledgments.get(0).acknowledge()).isCompletedWithValue(SettlementResult.STALE);
		assertThat(this.connection.written).containsExactly("PUBREC 5");
	}

	@Test
	void aQos2MessageThatWasLeftGoesOnWithThePacketThatJoinedAndIsThenHandledForGood() {
		route(manual("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 2), 5, NONE);
		runLanes();
		retire(first);
		InboundFlow.OfEpoch second = open(2, true);
		second.accept(again("a", "1", 2), 5, NONE);
		this.acknowledgments.get(0).redeliver();
		runLanes();
		assertThat(this.handled).hasSize(2);
		this.acknowledgments.get(1).acknowledge();
		assertThat(this.connection.written).containsExactly("PUBREC 5");
		retire(second);
		InboundFlow.OfEpoch third = open(3, true);
		third.accept(again("a", "1", 2), 5, NONE);
		runLanes();
		third.released(5);
		assertThat(this.handled).hasSize(2);
		assertThat(this.connection.written).containsExactly("PUBREC 5", "PUBREC 5", "PUBCOMP 5");
	}

	@Test
	void aHandlerThatEndsAfterAStopIsOfTheLifeBefore() {
		CompletableFuture<String> stage = new CompletableFuture<>();
		MqttRouteDefinition definition = MqttRouteDefinition.builder("r")
			.topic("a")
			.asyncHandler((delivery, acknowledgment) -> {
				this.handled.add("r");
				return (this.handled.size() == 1) ? stage : new CompletableFuture<>();
			})
			.build();
		route(definition);
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 2), 5, NONE);
		runLanes();
		this.router.quiesce();
		retire(first);
		this.router.stop();
		this.router.start();
		this.router.dispatcher().routes(this.routes, plan());
		open(2, true).accept(again("a", "1", 2), 5, NONE);
		runLanes();
		stage.completeExceptionally(new IllegalStateException("the pool was closed"));
		runLanes();
		assertThat(this.connection.written).isEmpty();
		assertThat(this.router.statistics().failureCount("r", RouterStatistics.FailureOutcome.DROPPED)).isZero();
		assertThat(this.handled).hasSize(2);
	}

	@Test
	void aPausedRouteThatIsRemovedHandlesWhatItHas() {
		route(automatic("goes", "a"));
		route(automatic("stays", "b"));
		InboundFlow.OfEpoch epoch = open(1, false);
		RouteRegistration goes = this.routes.get(0);
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		epoch.accept(delivered("b", "2", 1), 2, NONE);
		this.router.dispatcher().pause(goes);
		runLanes();
		assertThat(this.connection.written).isEmpty();
		this.routes.remove(goes);
		this.router.dispatcher().routes(this.routes, plan());
		assertThat(this.router.isIdle()).isFalse();
		runLanes();
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
		assertThat(this.router.isIdle()).isTrue();
	}

	@Test
	void aDeliveryThatWasSettledBetweenRetriesIsNotHandledAgain() {
		route(MqttRouteDefinition.builder("r")
			.topic("a")
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				this.acknowledgments.add(acknowledgment);
				if (this.acknowledgments.size() == 2) {
					this.acknowledgments.get(0).acknowledge();
				}
				throw new IllegalStateException("no");
			})
			.build());
		open(1, false).accept(delivered("a", "1", 1), 1, NONE);
		runLanes();
		assertThat(this.acknowledgments).hasSize(2);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void anotherQos2MessageUnderTheSameIdentifierIsHandled() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 2), 5, NONE);
		runLanes();
		retire(first);
		open(2, true).accept(again("a", "another", 2), 5, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:1", "r:another");
	}

	/** A broker that has begun anew after a crash gives out the same identifiers. */
	@Test
	void anotherQos2MessageThatSaysTheSameIsHandled() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "on", 2), 5, NONE);
		runLanes();
		retire(first);
		InboundFlow.OfEpoch second = open(2, true);
		second.accept(delivered("a", "on", 2), 5, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:on", "r:on");
		retire(second);
		open(3, true).accept(again("a", "on", 2), 5, NONE);
		runLanes();
		assertThat(this.handled).hasSize(2);
	}

	@Test
	void anotherQos2MessageWhoseHashIsTheSameIsHandled() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "Aa", 2), 5, NONE);
		first.accept(delivered("a", "AaAa", 2), 6, NONE);
		runLanes();
		first.accept(delivered("a", "BB", 2), 5, NONE);
		retire(first);
		InboundFlow.OfEpoch second = open(2, true);
		second.accept(again("a", "BBBB", 2), 6, NONE);
		second.accept(again("a", "BB", 2), 5, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:Aa", "r:AaAa", "r:BBBB", "r:BB");
	}

	@Test
	void aNewSessionForgetsTheQos2ExchangesOfTheOld() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 2), 5, NONE);
		runLanes();
		retire(first);
		open(2, false).accept(delivered("a", "1", 2), 5, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:1", "r:1");
	}

	@ParameterizedTest
	@EnumSource(names = { "DROP", "DEAD_LETTER" })
	void aHandlerThatThrowsIsTriedAgainAndThenDropped(OnFailure onFailure) {
		route(failing("r", "a", onFailure, new IllegalStateException("no")));
		open(1, false).accept(delivered("a", "1", 1), 1, NONE);
		runLanes();
		assertThat(this.handled).hasSize(3);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.statistics().failureCount("r", RouterStatistics.FailureOutcome.DROPPED)).isOne();
	}

	@Test
	void anErrorIsTheFailureOfAMessageAndNothingElse() {
		route(failing("r", "a", OnFailure.DROP, new StackOverflowError("deep")));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		epoch.accept(delivered("a", "2", 1), 2, NONE);
		runLanes();
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	@Test
	void aConversionFailureIsNotTriedAgain() {
		route(failing("r", "a", OnFailure.DROP, new MqttConversionException("not JSON", null)));
		open(1, false).accept(delivered("a", "1", 1), 1, NONE);
		runLanes();
		assertThat(this.handled).hasSize(1);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void redeliverLeavesTheMessageAndAsksForAReconnect() {
		route(failing("r", "a", OnFailure.REDELIVER, new IllegalStateException("no")));
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("a", "1", 2), 1, NONE);
		runLanes();
		assertThat(this.connection.written).isEmpty();
		assertThat(this.recoveries).hasSize(1);
		assertThat(this.handled).as("one attempt and two retries").hasSize(3);
		retire(first);
		open(2, true).accept(delivered("a", "1", 2), 1, NONE);
		runLanes();
		assertThat(this.handled).as("the broker has sent it again").hasSize(6);
		assertThat(this.recoveries).hasSize(2);
		assertThat(this.connection.written).isEmpty();
	}

	@Test
	void aStageSettlesWhenItCompletes() {
		CompletableFuture<String> stage = new CompletableFuture<>();
		route(MqttRouteDefinition.builder("r").topic("a").asyncHandler((delivery, acknowledgment) -> stage).build());
		open(1, false).accept(delivered("a", "1", 1), 1, NONE);
		runLanes();
		assertThat(this.connection.written).isEmpty();
		assertThat(this.router.isIdle()).isFalse();
		stage.complete("done");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.isIdle()).isTrue();
	}

	@Test
	void whatNoRouteMatchesWaitsAndGoesToALaterRouteInOrder() {
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "1", 1), 1, NONE);
		epoch.accept(delivered("b", "other", 1), 2, NONE);
		epoch.accept(delivered("a/2", "2", 0), 0, NONE);
		epoch.accept(delivered("a/3", "3", 1), 3, NONE);
		route(automatic("r", "a/#"));
		epoch.accept(delivered("a/4", "4", 1), 4, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:1", "r:2", "r:3", "r:4");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.snapshot().pending()).isOne();
		assertThat(this.router.statistics().count(Event.BUFFERED)).isEqualTo(4);
	}

	@Test
	void thePendingBufferShedsQos0AndGivesItsRoomToQos1(CapturedOutput output) {
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 0; i < 10; i++) {
			epoch.accept(delivered("none", "q0-" + i, 0), 0, NONE);
		}
		assertThat(this.router.snapshot().pending()).isEqualTo(8);
		assertThat(this.router.statistics().shedCount(RouterStatistics.Shed.PENDING_FULL)).isEqualTo(2);
		for (int id = 1; id <= 8; id++) {
			epoch.accept(delivered("none", "q1-" + id, 1), id, NONE);
		}
		assertThat(this.router.statistics().shedCount(RouterStatistics.Shed.EVICTED)).isEqualTo(8);
		epoch.accept(delivered("none", "beyond", 1), 9, NONE);
		assertThat(this.router.statistics().count(Event.OVERFLOW_DROPPED)).isOne();
		assertThat(this.router.snapshot().windowUtilization()).isGreaterThanOrEqualTo(1.0);
		this.loop.advance(LogLimit.WINDOW);
		assertThat(output)
			.containsOnlyOnce("8 messages wait for a route, and QoS 0 messages beyond that are dropped, "
					+ "the first of them on 'none'")
			.contains("gobridge.mqtt.sessions.test.session.receive-maximum")
			.contains("10 QoS 0 messages that waited for a route were dropped in the last 60 s");
	}

	@Test
	void aResumedSessionIsAdmittedBeyondTheReceiveMaximum() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch epoch = open(1, true);
		for (int id = 1; id <= 40; id++) {
			epoch.accept(new Delivered("a", "again", 1 + id % 2, true), id, NONE);
			epoch.accept(new Delivered("none", "pending", 1, false), 100 + id, NONE);
		}
		runLanes();
		assertThat(this.handled).hasSize(40);
		assertThat(this.router.statistics().count(Event.OVERFLOW_DROPPED)).isZero();
		assertThat(this.router.snapshot().pending()).isEqualTo(40);
	}

	@Test
	void whatARouteWantsIsAdmittedBeyondTheReceiveMaximumOnANewSessionToo() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int id = 1; id <= 40; id++) {
			epoch.accept(delivered("a", "more", 1), id, NONE);
		}
		runLanes();
		assertThat(this.handled).hasSize(40);
		assertThat(this.connection.written).hasSize(40);
		assertThat(this.router.statistics().count(Event.OVERFLOW_DROPPED)).isZero();
	}

	@Test
	void aFullLaneShedsQos0Only() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 0; i < 6; i++) {
			epoch.accept(delivered("a", "q0", 0), 0, NONE);
		}
		for (int id = 1; id <= 8; id++) {
			epoch.accept(delivered("a", "q1", 1), id, NONE);
		}
		assertThat(this.router.statistics().shedCount(RouterStatistics.Shed.LANE_FULL)).isEqualTo(2);
		runLanes();
		assertThat(this.handled).filteredOn("r:q1"::equals).hasSize(8);
		assertThat(this.connection.written).hasSize(8);
	}

	@Test
	void poisonIsAcknowledgedInOrderAndCounted() {
		route(manual("r", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		epoch.poison(poison(Poison.PAYLOAD, 1, 2));
		epoch.poison(poison(Poison.METADATA, 2, 3));
		epoch.poison(poison(Poison.PAYLOAD, 0, 0));
		runLanes();
		assertThat(this.connection.written).containsExactly("PUBREC 3");
		this.acknowledgments.get(0).acknowledge();
		epoch.released(3);
		assertThat(this.connection.written).containsExactly("PUBREC 3", "PUBACK 1", "PUBACK 2", "PUBCOMP 3");
		assertThat(this.router.statistics().poisonCount(Poison.PAYLOAD)).isEqualTo(2);
	}

	@Test
	void aStoppingSessionTakesNothingNewAndFinishesWhatItHas() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		this.router.quiesce();
		epoch.accept(delivered("a", "2", 1), 2, NONE);
		epoch.accept(delivered("a", "3", 0), 0, NONE);
		assertThat(this.router.isIdle()).isFalse();
		runLanes();
		assertThat(this.router.isIdle()).isTrue();
		assertThat(this.handled).containsExactly("r:1");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.statistics().shedCount(RouterStatistics.Shed.CLOSING)).isOne();
		assertThat(this.router.statistics().count(Event.STALE_PURGED)).isOne();
	}

	@Test
	@Timeout(300)
	void aStopDoesNotWaitForTheNextRetry() throws InterruptedException {
		this.retryInterval = Duration.ofMinutes(5);
		this.router = router(AckOrder.RECEIVED, 8);
		ExecutorService threads = Executors.newCachedThreadPool();
		this.executor = threads;
		CountDownLatch begun = new CountDownLatch(3);
		for (String id : List.of("r0", "r1", "r2")) {
			route(MqttRouteDefinition.builder(id).topic(id).onFailure(OnFailure.DROP).handler((delivery) -> {
				begun.countDown();
				throw new IllegalStateException("no");
			}).build());
		}
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("r0", "x", 0), 0, NONE);
		epoch.accept(delivered("r1", "x", 1), 1, NONE);
		epoch.accept(delivered("r2", "x", 2), 2, NONE);
		begun.await();
		this.router.quiesce();
		await().until(this.router::isIdle);
		threads.shutdownNow();
		assertThat(this.connection.written).as("QoS 1 and 2 are the broker's").isEmpty();
		RouterStatistics statistics = this.router.statistics();
		assertThat(statistics.failureCount("r0", RouterStatistics.FailureOutcome.DROPPED)).as("QoS 0 ends").isOne();
		assertThat(statistics.failureCount("r1", RouterStatistics.FailureOutcome.DROPPED)).isZero();
	}

	@Test
	void anInterruptThatAHandlerLeavesBehindKeepsNoRetryAway() {
		route(MqttRouteDefinition.builder("r").topic("a").handler((delivery) -> {
			this.handled.add("r:" + Thread.currentThread().isInterrupted());
			Thread.currentThread().interrupt();
			if (this.handled.size() < 3) {
				throw new IllegalStateException("no");
			}
		}).build());
		open(1, false).accept(delivered("a", "x", 1), 1, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:false", "r:false", "r:false");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void noHandlerBeginsOnceTheRemovalOfItsRouteIsComplete() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		RouteRegistration route = this.routes.get(0);
		List<Boolean> drained = new ArrayList<>();
		epoch.accept(new LookedUp("a", () -> {
			this.routes.remove(route);
			this.router.dispatcher().routes(this.routes, plan());
			drained.add(this.router.dispatcher().isDrained(route));
		}), 1, NONE);
		runLanes();
		assertThat(drained).containsExactly(true);
		assertThat(this.handled).isEmpty();
		assertThat(this.router.snapshot().pending()).as("it goes the way of what no route takes").isOne();
	}

	@Test
	void aRetryThatAStopCutsShortIsNoSuccess() {
		route(MqttRouteDefinition.builder("r").topic("a").asyncHandler((delivery, acknowledgment) -> {
			this.handled.add("r");
			if (this.handled.size() == 1) {
				throw new IllegalStateException("no");
			}
			this.router.stop();
			return new CompletableFuture<>();
		}).build());
		open(1, false).accept(delivered("a", "x", 1), 1, NONE);
		runLanes();
		assertThat(this.handled).hasSize(2);
		assertThat(this.connection.written).isEmpty();
	}

	@Test
	void aConnectionThatIsBeingDrainedTakesNothingNew() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "before", 1), 1, NONE);
		epoch.quiesce();
		epoch.accept(delivered("a", "after", 1), 2, NONE);
		epoch.accept(delivered("none", "after", 2), 3, NONE);
		epoch.poison(poison(Poison.PAYLOAD, 1, 4));
		runLanes();
		assertThat(this.handled).containsExactly("r:before");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.snapshot().pending()).isZero();
	}

	@Test
	void aLaneThatIsStoppedLeavesTheMessageToTheBroker() {
		route(automatic("r", "a"));
		InboundFlow.OfEpoch epoch = open(1, false);
		this.router.dispatcher().running().get(0).route().stopLanes();
		epoch.accept(delivered("a", "x", 1), 1, NONE);
		epoch.accept(delivered("a", "y", 2), 2, NONE);
		runLanes();
		assertThat(this.handled).isEmpty();
		assertThat(this.connection.written).isEmpty();
	}

	/**
	 * Something happens between the look-up of its routes and the hand-over to a lane,
	 * which both ask for the topic.
	 */
	private static final class LookedUp implements FirstDelivery {

		private final String topic;

		private final Runnable meanwhile;

		private int asked;

		LookedUp(String topic, Runnable meanwhile) {
			this.topic = topic;
			this.meanwhile = meanwhile;
		}

		@Override
		public String topic() {
			if (++this.asked == 3) {
				this.meanwhile.run();
			}
			return this.topic;
		}

		@Override
		public byte[] payload() {
			return new byte[0];
		}

	}

}
