package io.gobridge.mqtt.router.settlement;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.router.inbound.Delivered;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.lane.TestTask;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.lifecycle.RecoveryReconnect;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Inbound messages make progress, or the session reports that they do not.
 */
class InboundProgressTests extends RouterFixture {

	@Test
	void twoFailingRoutesDoNotRestartEachOthersRedeliveries() {
		route(manual("a", "t"));
		for (int number = 1; number <= 5; number++) {
			if (number == 2) {
				route(manual("b", "t"));
			}
			InboundFlow.OfEpoch epoch = open(number, true);
			epoch.accept(new Delivered("t", "bad", 1, number > 1), 1, NONE);
			runLanes();
			this.acknowledgments.forEach(Acknowledgment::redeliver);
			retire(epoch);
		}
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	@Test
	void laneContinuesAfterItsThreadDiedBeforeTheFirstTask() {
		AtomicBoolean failed = new AtomicBoolean();
		Lane lane = new Lane("a", new LaneSettings(this.lanes::add, 8, 8, 1), new InboundMemory(1).newAccount(),
				(task) -> {
					if (!failed.getAndSet(true)) {
						throw new InternalError("simulated");
					}
					task.run();
				});
		lane.offer(new TestTask(1, () -> this.handled.add("task")));
		assertThat(CompletableFuture.runAsync(this.lanes.remove(), Runnable::run)).isCompletedExceptionally();
		runLanes();
		assertThat(this.handled).containsExactly("task");
		assertThat(lane.isIdle()).isTrue();
	}

	@Test
	void recoveryIsNotLostBehindThatOfAnEndedConnection() {
		AtomicInteger reconnects = new AtomicInteger();
		RecoveryReconnect recovery = new RecoveryReconnect(this.loop, this.clock, reconnects::incrementAndGet);
		for (int number = 1; number <= 3; number++) {
			ConnectionEpoch epoch = this.connection.epoch(number, true);
			recovery.request(epoch, AcknowledgmentTracker.REDELIVERY_SPACING);
			this.loop.advance(Duration.ofSeconds(1));
			if (number < 3) {
				epoch.retire();
			}
		}
		this.loop.advance(AcknowledgmentTracker.REDELIVERY_SPACING);
		assertThat(reconnects).hasValue(2);
	}

	@Test
	void hangingDeadLetterWriteIsReportedBelowTheReceiveMaximum() {
		HeldDeadLetters store = new HeldDeadLetters();
		this.deadLetters = store;
		this.stuckAfter = Duration.ofMinutes(1);
		this.router = router(AckOrder.RECEIVED, 192);
		route(manual("r", "t"));
		open(1, true).accept(delivered("t", "bad", 1), 1, NONE);
		runLanes();
		this.acknowledgments.get(0).reject("bad");
		this.loop.advance(Duration.ofMinutes(2));
		assertThat(healthProblems()).singleElement()
			.satisfies((trouble) -> assertThat(trouble.text()).contains("dead letter"));
		store.complete(0);
		this.loop.advance(Duration.ofMinutes(1));
		assertThat(healthProblems()).isEmpty();
	}

	@Test
	void pausedLaneThatHoldsUpAcknowledgementsIsReported() {
		this.stuckAfter = Duration.ofMinutes(1);
		this.router = router(AckOrder.RECEIVED, 192);
		route(automatic("paused", "a"));
		route(automatic("running", "b"));
		InboundFlow.OfEpoch epoch = open(1, true);
		epoch.accept(delivered("a", "1", 1), 1, NONE);
		epoch.accept(delivered("b", "2", 1), 2, NONE);
		pauseRoute(this.routes.get(0));
		runLanes();
		this.loop.advance(Duration.ofMinutes(2));
		assertThat(healthProblems()).singleElement()
			.satisfies((trouble) -> assertThat(trouble.text()).contains("[paused]"));
	}

}
