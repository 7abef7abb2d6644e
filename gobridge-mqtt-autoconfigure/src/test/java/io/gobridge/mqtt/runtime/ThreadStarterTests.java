package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import io.gobridge.mqtt.session.SteppedClock;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link ThreadStarter}, without threads. */
@ExtendWith(OutputCaptureExtension.class)
class ThreadStarterTests {

	private final Queue<Runnable> retries = new ArrayDeque<>();

	private final SteppedClock clock = new SteppedClock();

	private final ThreadStarter starter = new ThreadStarter(this.retries::add, this.clock);

	private final List<String> attempts = new ArrayList<>();

	@Test
	void aRefusedStartIsRepeatedUntilItSucceedsAndLetsOthersGoFirst() {
		Runnable greedy = refused("greedy", 2);
		this.starter.run(greedy);
		this.starter.run(greedy);
		this.starter.run(refused("other", 0));
		assertThat(this.attempts).containsExactly("greedy");
		this.retries.remove().run();
		this.retries.remove().run();
		assertThat(this.attempts).containsExactly("greedy", "greedy", "other", "greedy");
		assertThat(this.retries).isEmpty();
		this.starter.run(refused("later", 0));
		assertThat(this.attempts).endsWith("later");
	}

	@Test
	void aShortageIsLoggedOnceAMinute(CapturedOutput log) {
		for (int second = 0; second < 90; second++) {
			this.starter.run(refused("any", 100));
			this.retries.remove().run();
			this.clock.advance(Duration.ofSeconds(1));
		}
		assertThat(log.getAll().lines()).filteredOn((line) -> line.contains("could not be started: refused"))
			.hasSize(2);
	}

	private Runnable refused(String name, int times) {
		AtomicInteger left = new AtomicInteger(times);
		return () -> {
			this.attempts.add(name);
			if (left.getAndDecrement() > 0) {
				throw new OutOfMemoryError("refused");
			}
		};
	}

}
