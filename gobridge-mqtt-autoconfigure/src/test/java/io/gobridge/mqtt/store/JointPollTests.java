package io.gobridge.mqtt.store;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class JointPollTests {

	private static final Duration INTERVAL = Duration.ofSeconds(1);

	private final List<List<String>> questions = new ArrayList<>();

	private final JointPoll<String, Integer> poll = new JointPoll<>(() -> this.now);

	private long now;

	@BeforeEach
	void join() {
		this.poll.join("a");
		this.poll.join("b");
	}

	/**
	 * Polls as the given member, and returns the number of the query whose result it got,
	 * counting from 1.
	 */
	private int next(String member) {
		return this.poll.next(member, INTERVAL, (all) -> {
			this.questions.add(all);
			return CompletableFuture.completedFuture(this.questions.size());
		}).join();
	}

	@Test
	void membersShareEachAnswerAndGetNoneTwice() {
		assertThat(List.of(next("a"), next("b"), next("b"), next("a"), next("a"))).containsExactly(1, 1, 2, 2, 3);
		assertThat(this.questions).containsOnly(List.of("a", "b"));
	}

	@Test
	void anOldAnswerIsNotUsed() {
		next("a");
		this.now += INTERVAL.toNanos();
		assertThat(next("b")).isEqualTo(2);
	}

	@Test
	void aMemberThatHasLeftGetsNoEarlierAnswer() {
		next("a");
		this.poll.leave("b");
		assertThat(next("b")).isEqualTo(2);
	}

	@Test
	void aSlowQuestionAndItsFailureAreShared() {
		CompletableFuture<Integer> slow = new CompletableFuture<>();
		this.poll.next("a", INTERVAL, (all) -> slow);
		this.now += 2 * INTERVAL.toNanos();
		CompletableFuture<Integer> shared = this.poll.next("b", INTERVAL, (all) -> new CompletableFuture<>());
		slow.completeExceptionally(new IllegalStateException());
		assertThat(shared).isCompletedExceptionally();
	}

}
