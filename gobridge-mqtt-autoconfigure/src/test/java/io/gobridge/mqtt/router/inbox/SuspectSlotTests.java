package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@Timeout(30)
class SuspectSlotTests {

	private final SteppedClock clock = new SteppedClock();

	private final SuspectSlot slot = new SuspectSlot(Duration.ofSeconds(5), this.clock);

	private final List<String> lost = new CopyOnWriteArrayList<>();

	@Test
	void nextCallStartsWhenTheFirstReturns() {
		take("first").join();
		CompletableFuture<Void> second = waitingFor("second");
		giveBack("first");
		second.join();
		assertThat(this.lost).isEmpty();
	}

	@Test
	void slowCallLosesTheSlotAndCannotFreeItLater() {
		take("slow").join();
		this.clock.advance(Duration.ofMillis(4999));
		CompletableFuture<Void> second = waitingFor("second");
		this.clock.advance(Duration.ofMillis(1));
		second.join();
		assertThat(this.lost).containsExactly("slow");
		giveBack("slow");
		CompletableFuture<Void> third = waitingFor("third");
		giveBack("second");
		third.join();
		assertThat(this.lost).containsExactly("slow");
	}

	@Test
	void stopEndsTheWait() {
		take("first").join();
		assertThatExceptionOfType(CancellationException.class)
			.isThrownBy(() -> this.slot.take("second", () -> this.lost.add("second"), () -> true));
		assertThat(this.lost).isEmpty();
	}

	private CompletableFuture<Void> take(String call) {
		return take(call, new AtomicInteger());
	}

	private CompletableFuture<Void> take(String call, AtomicInteger looks) {
		return CompletableFuture.runAsync(
				() -> this.slot.take(call, () -> this.lost.add(call), () -> looks.incrementAndGet() < 0),
				(task) -> new Thread(task).start());
	}

	private CompletableFuture<Void> waitingFor(String call) {
		AtomicInteger looks = new AtomicInteger();
		CompletableFuture<Void> taken = take(call, looks);
		await().pollInterval(Duration.ofMillis(5)).until(() -> looks.get() > 0);
		assertThat(taken).isNotDone();
		return taken;
	}

	private void giveBack(String call) {
		this.slot.giveBack(call, () -> {
		});
	}

}
