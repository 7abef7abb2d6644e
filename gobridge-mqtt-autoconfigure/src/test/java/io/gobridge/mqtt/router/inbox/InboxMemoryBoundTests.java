package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a burst that exceeds the memory limit for unacknowledged messages. */
@Timeout(60)
class InboxMemoryBoundTests extends InboxRouterFixture {

	/** A payload so large that two messages reach the memory limit. */
	private static final String LARGE = "x".repeat(100_000);

	private final List<Runnable> hangingWork = new ArrayList<>();

	private volatile boolean hanging;

	@BeforeEach
	void shrinkTheBound() {
		this.memory = new InboundMemory((int) (new InboundMemory(1).unacknowledged().evenPart() / 150_000));
	}

	@Override
	public long maxSize() {
		return 1 << 20;
	}

	@Override
	Executor inboxThread() {
		return (work) -> {
			if (this.hanging) {
				this.hangingWork.add(work);
			}
			else {
				this.loop.execute(work);
			}
		};
	}

	@Test
	void theReaderWaitsForTheInboxAndKeepsTheConnection() {
		deploy(running("r", "a"));
		receive("a", LARGE);
		receive("a", LARGE);
		CompletableFuture<Void> third = CompletableFuture.runAsync(() -> receive("a", LARGE));
		await().until(() -> third.isDone() || this.router.pollReaderPaused());
		work();
		third.join();
		settle();
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2", "PUBACK 3");
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void theReaderDoesNotWaitForAFullInbox() {
		deploy(paused("r", "a"));
		IntStream.range(0, 20).forEach((number) -> publish("a", LARGE));
		settle();
		assertThat(this.router.snapshot().unsettled()).isEqualTo(2);
		assertThat(this.router.pollReaderPaused()).isFalse();
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void theReaderGivesUpOnAHangingDiskAndReconnectsOnceItIsBack() {
		fillTheBoundOnAHangingDisk();
		CompletableFuture<Void> third = CompletableFuture.runAsync(() -> receive("a", LARGE));
		await().until(() -> third.isDone() || this.router.pollReaderPaused());
		pass(Duration.ofSeconds(6));
		third.join();
		settle();
		assertThat(this.recoveries).isEmpty();
		endTheHang();
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
		assertThat(this.recoveries).hasSize(1);
	}

	@Test
	void messagesOfAnEndedConnectionCountWhileAHangingDiskHoldsThem() {
		fillTheBoundOnAHangingDisk();
		pass(Duration.ofSeconds(6));
		retire(epoch());
		InboundFlow.OfEpoch next = open(2, true);
		next.accept(delivered("a", LARGE, 1), 1, NONE);
		settle();
		assertThat(this.router.snapshot().unsettled()).isZero();
		assertThat(this.recoveries).isEmpty();
		endTheHang();
		assertThat(this.recoveries).hasSize(1);
	}

	private void fillTheBoundOnAHangingDisk() {
		deploy(running("r", "a"));
		this.hanging = true;
		receive("a", LARGE);
		receive("a", LARGE);
	}

	private void endTheHang() {
		this.hanging = false;
		this.hangingWork.forEach(this.loop::execute);
		settle();
	}

}
