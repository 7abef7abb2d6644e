package io.gobridge.mqtt.router.lane;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A lane's tasks wait for the unfinished work of their order key. */
class HeldKeyTests {

	private final Lane lane = TestTask.lane("test", new LaneSettings(Runnable::run, 10_000, 10_000, 1));

	private final List<String> begun = new ArrayList<>();

	private final Map<String, CompletableFuture<Void>> work = new HashMap<>();

	@Test
	void eachTaskOfAKeyWaitsForTheOneBeforeWhileOtherKeysContinue() {
		offer("a", "a1");
		offer("a", "a2");
		offer("a", "a3");
		offer("b", "b1");
		assertThat(this.begun).containsExactly("a1", "b1");
		finish("a1");
		assertThat(this.begun).containsExactly("a1", "b1", "a2");
		finish("a2");
		finish("a3");
		offer("a", "a4");
		assertThat(this.begun).containsExactly("a1", "b1", "a2", "a3", "a4");
		assertThat(this.lane.isIdle()).isTrue();
	}

	@Test
	void aKeyWaitsForAllOfItsWork() {
		CompletableFuture<Void> earlier = new CompletableFuture<>();
		offer("a", "a1");
		this.lane.holdKey("a", earlier);
		offer("a", "a2");
		earlier.complete(null);
		assertThat(this.begun).containsExactly("a1");
		finish("a1");
		assertThat(this.begun).containsExactly("a1", "a2");
	}

	@Test
	void finishedWorkIsForgottenUnderTrafficAndUnfinishedWorkIsNot() {
		offer("slow", "slow1");
		offer("quick", "quick");
		WeakReference<?> finished = finish("quick");
		for (int i = 0; i < 5_000; i++) {
			offer("key" + i, "task");
			finish("task");
		}
		awaitCollection(finished);
		offer("slow", "slow2");
		assertThat(this.begun).doesNotContain("slow2");
		finish("slow1");
		assertThat(this.begun).endsWith("slow2");
	}

	@Test
	void anIdleLaneForgetsFinishedWork() {
		offer("a", "a1");
		WeakReference<?> finished = finish("a1");
		this.lane.forgetFinishedWork();
		awaitCollection(finished);
	}

	private void offer(String key, String name) {
		this.lane.offer(new TestTask(1, () -> {
			this.begun.add(name);
			this.work.put(name, new CompletableFuture<>());
			this.lane.holdKey(key, this.work.get(name));
		}) {

			@Override
			public String laneKey() {
				return key;
			}

		});
	}

	private WeakReference<?> finish(String name) {
		CompletableFuture<Void> finished = this.work.remove(name);
		finished.complete(null);
		return new WeakReference<>(finished);
	}

	private static void awaitCollection(WeakReference<?> reference) {
		await().untilAsserted(() -> {
			System.gc();
			assertThat(reference.get()).isNull();
		});
	}

}
