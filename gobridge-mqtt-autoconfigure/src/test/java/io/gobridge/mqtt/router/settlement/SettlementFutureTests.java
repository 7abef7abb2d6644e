package io.gobridge.mqtt.router.settlement;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.inbound.Delivered;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Who completes what an application waits for, and what becomes of a line that something
 * goes wrong in.
 */
class SettlementFutureTests extends RouterFixture {

	@Test
	void whatAnApplicationAttachesNeverRunsOnTheThreadThatReleases() {
		Deque<Runnable> completions = new ArrayDeque<>();
		this.callers = completions::add;
		route(manual("r", "#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 1; i <= 3; i++) {
			epoch.accept(delivered("t/" + i, "" + i, 1), i, NONE);
		}
		runLanes();
		CompletableFuture<SettlementResult> last = this.acknowledgments.get(2).acknowledge();
		CompletableFuture<SettlementResult> second = this.acknowledgments.get(1).acknowledge();
		assertThat(this.acknowledgments.get(0).acknowledge()).isCompletedWithValue(SettlementResult.WRITTEN);
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
		assertThat(second).isNotDone();
		assertThat(last).isNotDone();
		completions.forEach(Runnable::run);
		assertThat(second).isCompletedWithValue(SettlementResult.WRITTEN);
		assertThat(last).isCompletedWithValue(SettlementResult.WRITTEN);
	}

	@Test
	void theEndOfAConnectionCompletesThemThereToo() {
		Deque<Runnable> completions = new ArrayDeque<>();
		this.callers = completions::add;
		route(manual("r", "#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		epoch.accept(delivered("t/1", "1", 1), 1, NONE);
		epoch.accept(delivered("t/2", "2", 1), 2, NONE);
		runLanes();
		CompletableFuture<SettlementResult> result = this.acknowledgments.get(1).acknowledge();
		retire(epoch);
		assertThat(result).isNotDone();
		completions.forEach(Runnable::run);
		assertThat(result).isCompletedWithValue(SettlementResult.STALE);
	}

	@Test
	@Timeout(300)
	void aContinuationMayWaitForAnotherAcknowledgement() {
		ExecutorService threads = Executors.newCachedThreadPool();
		this.callers = threads;
		try {
			route(manual("r", "#"));
			InboundFlow.OfEpoch epoch = open(1, false);
			for (int i = 1; i <= 3; i++) {
				epoch.accept(delivered("t/" + i, "" + i, 1), i, NONE);
			}
			runLanes();
			CompletableFuture<SettlementResult> joined = this.acknowledgments.get(1)
				.acknowledge()
				.thenApply((result) -> this.acknowledgments.get(2).acknowledge().join());
			this.acknowledgments.get(0).acknowledge();
			assertThat(joined.orTimeout(60, TimeUnit.SECONDS).join()).isEqualTo(SettlementResult.WRITTEN);
		}
		finally {
			threads.shutdownNow();
		}
	}

	@Test
	void anAcknowledgementThatCannotBeWrittenEndsTheConnectionAndTheLineGoesOn() {
		route(manual("r", "#"));
		InboundFlow.OfEpoch epoch = open(1, false);
		for (int i = 1; i <= 3; i++) {
			epoch.accept(delivered("t/" + i, "" + i, 1), i, NONE);
		}
		runLanes();
		this.acknowledgments.get(1).acknowledge();
		this.acknowledgments.get(2).acknowledge();
		this.connection.failure = new OutOfMemoryError("no thread");
		assertThat(this.acknowledgments.get(0).acknowledge()).isCompletedWithValue(SettlementResult.STALE);
		assertThat(this.connection.up).as("the connection ends").isFalse();
		assertThat(this.connection.attempts).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
		assertThat(this.router.statistics().resultCount(SettlementResult.STALE)).isEqualTo(3);
	}

	@Test
	void nothingOfAnEndedConnectionIsKept() {
		route(manual("r", "m/#"));
		wanted("later");
		InboundFlow.OfEpoch epoch = open(1, true);
		WeakReference<Delivered> waits = accept(epoch, "later", 1, 1);
		WeakReference<Delivered> runs = accept(epoch, "m/1", 1, 2);
		WeakReference<Delivered> exchange = accept(epoch, "m/2", 2, 3);
		runLanes();
		this.acknowledgments.clear();
		retire(epoch);
		await().untilAsserted(() -> {
			System.gc();
			assertThat(waits.get()).isNull();
			assertThat(runs.get()).isNull();
			assertThat(exchange.get()).isNull();
		});
		assertThat(epoch).isNotNull();
	}

	private static WeakReference<Delivered> accept(InboundFlow.OfEpoch epoch, String topic, int qos, int packetId) {
		Delivered delivered = delivered(topic, "x", qos);
		epoch.accept(delivered, packetId, NONE);
		return new WeakReference<>(delivered);
	}

	@Test
	void anErrorWithinASettlementEndsTheConnectionOrTheMessageWouldNeverBeAcknowledged() {
		route(MqttRouteDefinition.builder("r")
			.topic("#")
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> settleAtTheEndOfTheStack(acknowledgment, new AtomicBoolean()))
			.build());
		open(1, false).accept(delivered("t", "1", 1), 1, NONE);
		runLanes();
		assertThat(this.connection.up && this.connection.written.isEmpty())
			.as("either it has left, or the broker delivers it again")
			.isFalse();
	}

	@Test
	void anErrorWhileRedeliveriesAreCountedKeepsNoMessageFromBeingAcknowledged() {
		route(MqttRouteDefinition.builder("r")
			.topic("#")
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> this.acknowledgments.add(acknowledgment))
			.build());
		InboundFlow.OfEpoch epoch = open(1, true);
		Unreadable message = new Unreadable();
		epoch.accept(message, 1, NONE);
		runLanes();
		this.acknowledgments.get(0).redeliver();
		retire(epoch);
		open(2, true).accept(message, 1, NONE);
		runLanes();
		message.broken = true;
		assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(() -> this.acknowledgments.get(1).acknowledge());
		assertThat(this.connection.written).containsExactly("PUBACK 1");
	}

	private static void settleAtTheEndOfTheStack(Acknowledgment acknowledgment, AtomicBoolean settled) {
		try {
			settleAtTheEndOfTheStack(acknowledgment, settled);
		}
		catch (StackOverflowError ex) {
			if (settled.compareAndSet(false, true)) {
				acknowledgment.acknowledge();
			}
			throw ex;
		}
	}

	private static final class Unreadable implements FirstDelivery {

		private boolean broken;

		@Override
		public String topic() {
			return "t";
		}

		@Override
		public byte[] payload() {
			if (this.broken) {
				throw new OutOfMemoryError("of the test");
			}
			return new byte[0];
		}

	}

}
