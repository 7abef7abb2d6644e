package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What becomes of deliveries that no running route takes: the grace window, coverage, and
 * routes that come, go, pause and resume.
 */
@ExtendWith(OutputCaptureExtension.class)
class UnmatchedDeliveryTests extends RouterFixture {

	@Test
	void secondCopyIsLeftToTheBrokerWithTheFirstThatWaitedForBoth() {
		wanted("site/1", "site/#");
		InboundFlow.OfEpoch epoch = open(1, true);
		epoch.accept(delivered("site/1", "on", 1), 1, new int[] { 1 });
		epoch.accept(delivered("site/1", "on", 1), 2, new int[] { 2 });
		epoch.accept(delivered("site/2", "behind", 1), 3, new int[] { 2 });
		route(manual("wide", "site/#"));
		runLanes();
		assertThat(this.handled).containsExactly("wide:on", "wide:behind");
		this.acknowledgments.get(0).redeliver();
		this.acknowledgments.get(1).acknowledge();
		assertThat(this.connection.written).containsExactly("PUBACK 3");
	}

	private RouterStatistics counted() {
		return this.router.statistics();
	}

	private void passGrace() {
		this.loop.advance(GRACE);
	}

	private void unregister(RouteRegistration route) {
		this.routes.remove(route);
		this.router.dispatcher().routes(this.routes, plan());
	}

	@Test
	void withinGraceWhatNothingWantsWaits() {
		wanted();
		open(1, false).accept(delivered("none", "x", 1), 1, NONE);
		this.loop.advance(GRACE.minusMillis(1));
		assertThat(this.router.snapshot().pending()).isOne();
		assertThat(this.router.snapshot().graceRemaining()).isEqualTo(Duration.ofMillis(1));
		assertThat(this.connection.written).isEmpty();
		assertThat(this.orphans).isEmpty();
	}

	@Test
	void b94GraceEndsByItselfAndOrphansAreAcknowledgedDroppedAndReported() {
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("none/1", "x", 1), 1, NONE);
		epoch.accept(delivered("none/2", "x", 2), 2, NONE);
		epoch.accept(delivered("none/3", "x", 0), 0, NONE);
		passGrace();
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBREC 2");
		assertThat(counted().count(Event.UNMATCHED_DROPPED)).isEqualTo(3);
		assertThat(counted().count(Event.BUFFERED)).isEqualTo(3);
		assertThat(this.orphans).containsExactly("none/1", "none/2", "none/3");
		assertThat(this.router.snapshot().pending()).isZero();
		assertThat(this.router.snapshot().graceRemaining()).isZero();
	}

	@Test
	void b114PastGraceAnOrphanIsDroppedWhenItComes() {
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		passGrace();
		for (int id = 1; id <= 3; id++) {
			epoch.accept(delivered("none", "x", 1), id, NONE);
		}
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
		assertThat(counted().count(Event.UNMATCHED_DROPPED)).isEqualTo(3);
		assertThat(counted().count(Event.BUFFERED)).isZero();
	}

	@Test
	void b115NothingWaitsBehindAnOrphan() {
		route(automatic("r", "a"));
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("none", "x", 1), 1, NONE);
		epoch.accept(delivered("a", "y", 1), 2, NONE);
		runLanes();
		assertThat(this.connection.written).isEmpty();
		passGrace();
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	@Test
	void b107BeforeThereIsAPlanEveryTopicIsCovered() {
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("any", "x", 1), 1, NONE);
		passGrace();
		epoch.accept(delivered("any", "y", 1), 2, NONE);
		assertThat(this.connection.written).isEmpty();
		assertThat(counted().count(Event.COVERED_RETAINED)).isEqualTo(2);
		assertThat(this.orphans).isEmpty();
	}

	@Test
	void theFirstPlanEndsTheGraceOfNobody() {
		open(1, false).accept(delivered("none", "x", 1), 1, NONE);
		wanted();
		assertThat(this.connection.written).isEmpty();
		passGrace();
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void b109B111ACoveredMessageIsKeptAndCountedOnce() {
		wanted("a/#");
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "early", 1), 1, NONE);
		passGrace();
		epoch.accept(delivered("a/1", "late", 2), 2, NONE);
		for (int i = 0; i < 3; i++) {
			route(automatic("other" + i, "other"));
			wanted("a/#");
			unregister(this.routes.get(0));
			passGrace();
		}
		assertThat(counted().count(Event.COVERED_RETAINED)).isEqualTo(2);
		assertThat(this.connection.written).isEmpty();
		assertThat(this.router.needsAttention()).isTrue();
	}

	@Test
	void b92ARetainedMessageGoesToTheRouteThatComesTenMinutesLater() {
		wanted("a/#");
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a/1", "1", 1), 1, NONE);
		passGrace();
		epoch.accept(delivered("a/1", "2", 1), 2, NONE);
		this.loop.advance(Duration.ofMinutes(10));
		assertThat(this.router.waiting(10)).singleElement()
			.satisfies((topic) -> assertThat(topic.topic() + topic.deliveries() + topic.coveredBy())
				.isEqualTo("a/12[a/#]"));
		route(automatic("r", "a/+"));
		epoch.accept(delivered("a/1", "3", 1), 3, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:1", "r:2", "r:3");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
		assertThat(this.router.needsAttention()).isFalse();
		assertThat(this.router.waiting(10)).isEmpty();
	}

	@Test
	void b110ACoveredQos0MessageIsKeptWhileThereIsRoom() {
		wanted("a");
		InboundFlow.OfEpoch epoch = open(1, false);
		passGrace();
		for (int i = 0; i < 10; i++) {
			epoch.accept(delivered("a", "q" + i, 0), 0, NONE);
		}
		assertThat(counted().count(Event.COVERED_RETAINED)).isEqualTo(8);
		assertThat(counted().count(Event.COVERED_DROPPED)).isEqualTo(2);
		assertThat(this.router.needsAttention()).as("QoS 0 takes nothing from the Receive Maximum").isFalse();
		route(automatic("r", "a"));
		runLanes();
		assertThat(this.handled).as("as many as the lane of the test has room for").hasSize(4);
		assertThat(counted().shedCount(RouterStatistics.Shed.LANE_FULL)).isEqualTo(4);
	}

	@Test
	void b101AnEvictedMessageIsCountedByWhatItWas() {
		wanted("a");
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 0; i < 8; i++) {
			epoch.accept(delivered("a", "q" + i, 0), 0, NONE);
		}
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		assertThat(counted().shedCount(RouterStatistics.Shed.EVICTED)).isOne();
		passGrace();
		epoch.accept(delivered("a", "2", 1), 2, NONE);
		assertThat(counted().shedCount(RouterStatistics.Shed.EVICTED)).isOne();
		assertThat(counted().count(Event.COVERED_DROPPED)).isOne();
		assertThat(counted().count(Event.COVERED_RETAINED)).isEqualTo(9);
	}

	@Test
	void b100WhatNothingWantsIsBoundedByTheReceiveMaximumAndWhatIsWantedIsNot() {
		wanted("a");
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int id = 1; id <= 12; id++) {
			epoch.accept(delivered("a", "wanted", 1), id, NONE);
		}
		epoch.accept(delivered("none", "surplus", 1), 13, NONE);
		assertThat(counted().count(Event.OVERFLOW_DROPPED)).isOne();
		route(automatic("r", "a"));
		runLanes();
		assertThat(this.handled).hasSize(12);
		assertThat(this.connection.written).hasSize(13).endsWith("PUBACK 13");
	}

	@Test
	void b95AStaleTickDoesNotEndTheWindowEarly() {
		wanted();
		InboundFlow.OfEpoch first = open(1, false);
		this.loop.advance(GRACE.minusSeconds(1));
		retire(first);
		open(2, true).accept(delivered("none", "x", 1), 1, NONE);
		this.loop.advance(Duration.ofSeconds(2));
		assertThat(this.connection.written).isEmpty();
		assertThat(this.router.snapshot().graceRemaining()).isEqualTo(GRACE.minusSeconds(2));
		this.loop.advance(GRACE.minusSeconds(2));
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(timers()).as("no timer is left").isEmpty();
	}

	@Test
	void b97OneTimerServesManyConnections() {
		wanted();
		for (int n = 1; n <= 50; n++) {
			InboundFlow.OfEpoch epoch = open(n, n > 1);
			this.loop.advance(Duration.ofSeconds(1));
			assertThat(timers()).hasSize(1);
			retire(epoch);
		}
	}

	@Test
	void b96WithoutAConnectionThereIsNoWindow() {
		route(automatic("r", "a"));
		unregister(this.routes.get(0));
		assertThat(timers()).isEmpty();
	}

	@Test
	void b102WhatAnEndedConnectionDeliveredIsPurgedAndNotAcknowledged() {
		wanted("a");
		InboundFlow.OfEpoch first = open(1, false);
		for (int id = 1; id <= 8; id++) {
			first.accept(delivered("a", "m" + id, 1), id, NONE);
		}
		passGrace();
		retire(first);
		assertThat(counted().count(Event.STALE_PURGED)).isEqualTo(8);
		assertThat(this.router.needsAttention()).isFalse();
		InboundFlow.OfEpoch second = open(2, true);
		for (int id = 1; id <= 8; id++) {
			second.accept(new Delivered("a", "m" + id, 1, true), id, NONE);
		}
		route(automatic("r", "a"));
		runLanes();
		assertThat(this.handled).containsExactly("r:m1", "r:m2", "r:m3", "r:m4", "r:m5", "r:m6", "r:m7", "r:m8");
		assertThat(this.connection.written).hasSize(8);
	}

	@Test
	void aSweepLeavesWhatItsConnectionCanNotAcknowledgeAnyMore() {
		wanted();
		InboundFlow.OfEpoch first = open(1, false);
		first.accept(delivered("none", "x", 1), 1, NONE);
		((InboundPacketHandler) first).epoch().retire();
		passGrace();
		assertThat(counted().count(Event.UNMATCHED_DROPPED)).isZero();
		first.retired();
		assertThat(counted().count(Event.STALE_PURGED)).isOne();
		assertThat(this.connection.written).isEmpty();
	}

	@Test
	void whatComesAfterItsFilterWasRemovedIsLateAndNoOrphan() {
		wanted("a");
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "before", 1), 1, NONE);
		coverage(List.of(), List.of("a"));
		epoch.accept(delivered("a", "after", 1), 2, NONE);
		epoch.accept(delivered("a", "zero", 0), 0, NONE);
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
		assertThat(counted().count(Event.LATE)).isEqualTo(2);
		assertThat(counted().count(Event.COVERED_DROPPED)).as("it was wanted when it came").isOne();
		assertThat(counted().count(Event.UNMATCHED_DROPPED)).isZero();
		assertThat(this.orphans).isEmpty();
		passGrace();
		coverage(List.of(), List.of());
		epoch.accept(delivered("a", "much later", 1), 3, NONE);
		assertThat(counted().count(Event.UNMATCHED_DROPPED)).isOne();
	}

	@Test
	void whatARemovedAndAWantedFilterMatchIsLive() {
		coverage(List.of("a/+"), List.of("a/#"));
		open(1, false).accept(delivered("a/1", "x", 1), 1, NONE);
		assertThat(this.connection.written).isEmpty();
		assertThat(counted().count(Event.LATE)).isZero();
	}

	@Test
	void aPausedRouteIsCoveredAndGetsWhatWaitedInOrder() {
		route(automatic("r", "a"));
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		this.router.dispatcher().pause(this.routes.get(0));
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		passGrace();
		epoch.accept(delivered("a", "2", 2), 2, NONE);
		runLanes();
		assertThat(this.handled).isEmpty();
		assertThat(counted().count(Event.COVERED_RETAINED)).isEqualTo(2);
		assertThat(this.router.snapshot().pending()).isEqualTo(2);
		this.router.dispatcher().resume(this.routes.get(0));
		epoch.accept(delivered("a", "3", 1), 3, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:1", "r:2", "r:3");
		assertThat(this.connection.written).containsExactlyInAnyOrder("PUBACK 1", "PUBREC 2", "PUBACK 3");
	}

	@Test
	void oneWarningIsEnoughForAllTopicsOfAPausedRoute(CapturedOutput output) {
		route(automatic("r", "meters/+/reading"));
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		this.router.dispatcher().pause(this.routes.get(0));
		passGrace();
		epoch.accept(delivered("meters/1/reading", "x", 1), 1, NONE);
		epoch.accept(delivered("meters/2/reading", "x", 1), 2, NONE);
		assertThat(counted().count(Event.COVERED_RETAINED)).isEqualTo(2);
		assertThat(output).containsOnlyOnce("wait for a route")
			.contains("messages of [meters/+/reading] wait for a route, the first of them on 'meters/1/reading'");
	}

	@Test
	void aPausedRouteDoesNotHoldUpARunningOneAndLosesNothing() {
		route(automatic("running", "a"));
		route(automatic("paused", "#"));
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		this.router.dispatcher().pause(this.routes.get(1));
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		epoch.accept(delivered("b", "2", 1), 2, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("running:1");
		assertThat(this.connection.written).isEmpty();
		this.router.dispatcher().resume(this.routes.get(1));
		runLanes();
		assertThat(this.handled).containsExactly("running:1", "paused:1", "paused:2");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	@Test
	void aRouteThatDoesNotStartByItselfIsCovered() {
		route(MqttRouteDefinition.builder("r")
			.topic("a")
			.autoStartup(false)
			.handler((delivery) -> this.handled.add(text(delivery)))
			.build());
		wanted();
		open(1, false).accept(delivered("a", "x", 1), 1, NONE);
		passGrace();
		runLanes();
		assertThat(this.handled).isEmpty();
		assertThat(this.connection.written).isEmpty();
		this.router.dispatcher().resume(this.routes.get(0));
		runLanes();
		assertThat(this.handled).containsExactly("x");
	}

	private static String text(MqttDelivery delivery) {
		return ((Delivered) CallDelivery.originalOf(delivery)).text();
	}

	@Test
	void pausingAndResumingInAnyOrderHandlesEachMessageOncePerRoute() {
		route(automatic("one", "a"));
		route(automatic("two", "+"));
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		List<String> sent = new ArrayList<>();
		for (int id = 1; id <= 64; id++) {
			RouteRegistration route = this.routes.get(id % 2);
			if ((id & 4) == 0) {
				this.router.dispatcher().pause(route);
			}
			else {
				this.router.dispatcher().resume(route);
			}
			if (id % 5 == 0) {
				runLanes();
			}
			epoch.accept(delivered("a", "" + id, 1), id, NONE);
			sent.add("" + id);
		}
		this.routes.forEach(this.router.dispatcher()::resume);
		runLanes();
		for (String route : List.of("one:", "two:")) {
			assertThat(this.handled.stream().filter((run) -> run.startsWith(route)).map((run) -> run.substring(4)))
				.containsExactlyElementsOf(sent);
		}
		assertThat(this.connection.written).hasSize(64);
	}

	@Test
	void aRemovedRouteIsDrainedWhenItsHandlersHaveReturned() {
		route(automatic("r", "a"));
		RouteRegistration route = this.routes.get(0);
		open(1, false).accept(delivered("a", "x", 1), 1, NONE);
		assertThat(this.router.dispatcher().isDrained(route)).isFalse();
		unregister(route);
		assertThat(this.router.dispatcher().isDrained(route)).isFalse();
		runLanes();
		assertThat(this.router.dispatcher().isDrained(route)).isTrue();
		assertThat(this.handled).containsExactly("r:x");
	}

	@Test
	void aStoppingSessionSettlesNothingByTheEndOfTheWindow() {
		wanted();
		open(1, false).accept(delivered("none", "x", 1), 1, NONE);
		this.router.quiesce();
		passGrace();
		assertThat(this.connection.written).isEmpty();
		assertThat(counted().count(Event.UNMATCHED_DROPPED)).isZero();
	}

	@Test
	void onlyQos0GivesWayThoughAnotherHasWaitedLonger() {
		wanted("a");
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		for (int i = 0; i < 7; i++) {
			epoch.accept(delivered("a", "q" + i, 0), 0, NONE);
		}
		epoch.accept(delivered("a", "2", 1), 2, NONE);
		assertThat(counted().shedCount(RouterStatistics.Shed.EVICTED)).isOne();
		route(automatic("r", "a"));
		runLanes();
		assertThat(this.handled).startsWith("r:1", "r:q1").endsWith("r:2");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	/**
	 * What only the paused route wants waits with what has no route, while its lane holds
	 * what another route gets too.
	 */
	@Test
	void aPausedRouteKeepsTheOrderOfATopicWhereAnOverlappingOneBeginsMeanwhile() {
		route(automatic("paused", "c"));
		this.router.dispatcher().pause(this.routes.get(0));
		wanted();
		InboundFlow.OfEpoch epoch = open(1, false);
		int exact = identifier(plan(), "c");
		epoch.accept(delivered("c", "1", 1), 1, new int[] { exact });
		route(automatic("running", "#"));
		wanted();
		int all = identifier(plan(), "#");
		epoch.accept(delivered("c", "2", 1), 2, new int[] { exact, all });
		epoch.accept(delivered("c", "3", 1), 3, new int[] { exact });
		epoch.accept(delivered("c", "4", 1), 4, new int[] { exact, all });
		runLanes();
		assertThat(this.handled).containsExactly("running:2", "running:4");
		assertThat(this.connection.written).isEmpty();
		this.router.dispatcher().resume(this.routes.get(0));
		runLanes();
		assertThat(this.handled.subList(2, this.handled.size())).containsExactly("paused:1", "paused:2", "paused:3",
				"paused:4");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3", "PUBACK 4");
	}

}
