package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What every store of messages for later has to do.
 */
abstract class RetryStoreContractTests {

	private static final Instant DUE = Instant.parse("2026-05-01T12:00:00Z");

	private static final Instant LATER = DUE.plusSeconds(60);

	private static final Instant LATEST = DUE.plusSeconds(3600);

	@SuppressWarnings("NullAway.Init")
	private RetryStore store;

	/**
	 * Opens an empty store.
	 */
	abstract RetryStore open();

	/**
	 * Opens the same store again, as another process would.
	 */
	abstract RetryStore reopen(String owner);

	@BeforeEach
	void begin() {
		this.store = open();
	}

	private List<StoredRetry> take(Instant now) {
		return this.store.take(now, now.plusSeconds(60), LATEST, 10).join().messages();
	}

	@Test
	void isTakenWhenItIsDueWithAllThatItHas() {
		assertThat(this.store.take(DUE, LATER, LATEST, 10).join()).isEqualTo(new RetryStore.Taken(List.of(), 0, null));
		DeadLetter message = DeadLetter.of(DeadLetterFixture.full(), DeadLetterCode.HANDLER_FAILED, DUE)
			.route("r")
			.exception(new IllegalStateException(new ArithmeticException()))
			.attempts(4)
			.build();
		this.store.add(message, DUE).join();
		this.store.add(message, DUE).join();
		assertThat(this.store.take(DUE.minusMillis(1), LATER, LATEST, 10).join())
			.isEqualTo(new RetryStore.Taken(List.of(), 1, DUE));
		this.store = reopen("one");
		assertThat(take(DUE)).singleElement().satisfies((taken) -> {
			assertThat(taken.message().metadata()).isEqualTo(message.metadata());
			assertThat(taken.message().delivery()).usingRecursiveComparison()
				.ignoringFields("receivedAt")
				.isEqualTo(message.delivery());
			assertThat(taken.message().causes()).hasSize(2).isEqualTo(message.causes());
			assertThat(taken.retries()).isZero();
		});
	}

	@Test
	void aReplayedMessageKeepsTheNumberOfItsReplay() {
		MqttDelivery replayed = StoredDelivery.of(DeadLetterFixture.full()).replayedBy(7);
		this.store.add(DeadLetter.of(replayed, DeadLetterCode.HANDLER_FAILED, DUE).route("r").build(), DUE).join();
		this.store = reopen("one");
		assertThat(Replayable.replayOf(take(DUE).getFirst().message().delivery())).isEqualTo(7);
	}

	@Test
	void theOldestArrivalIncludesWhatIsTakenOrWasStoredByAnotherProcess() {
		assertThat(this.store.oldestArrival().join()).isEmpty();
		DeadLetter message = DeadLetter.of(DeadLetterFixture.full(), DeadLetterCode.HANDLER_FAILED, DUE)
			.route("r")
			.build();
		this.store.add(message, DUE).join();
		this.store = reopen("one");
		assertThat(this.store.oldestArrival().join()).contains(message.metadata().receivedAt());
		take(DUE);
		assertThat(this.store.oldestArrival().join()).contains(message.metadata().receivedAt());
		this.store.remove(message.id()).join();
		assertThat(this.store.oldestArrival().join()).isEmpty();
	}

	@Test
	void whatIsTakenIsForNobodyElseUntilTheTimeIsOver() {
		this.store.add(DeadLetterFixture.letter(1), DUE).join();
		StoredRetry first = take(DUE).get(0);
		assertThat(take(LATER.minusMillis(1))).isEmpty();
		this.store.keep(List.of(first), LATER.plusSeconds(5)).join();
		assertThat(take(LATER)).isEmpty();
		StoredRetry second = take(LATER.plusSeconds(5)).get(0);
		// Whoever comes back from a long pause has lost it.
		this.store.failed(first, first.message(), DUE).join();
		this.store.keep(List.of(first), DUE).join();
		assertThat(take(LATER.plusSeconds(6))).isEmpty();
		this.store
			.failed(second, second.message().failedAgain(DeadLetterCode.REJECTED, null, "no", LATER),
					LATER.plusSeconds(9))
			.join();
		assertThat(take(LATER.plusSeconds(9))).singleElement().satisfies((taken) -> {
			assertThat(taken.retries()).isOne();
			assertThat(taken.message().metadata().exceptionMessage()).isEqualTo("no");
			assertThat(taken.message().metadata().attempts()).isEqualTo(5);
		});
	}

	@Test
	void whatWasStoredWhileTheClockWasWrongIsDueNow() {
		this.store.add(DeadLetterFixture.letter(1), LATEST).join();
		this.store.add(DeadLetterFixture.letter(2), LATEST.plusMillis(1)).join();
		assertThat(take(DUE)).extracting((each) -> each.message().metadata().topic()).containsExactly("t/2");
		assertThat(take(DUE)).isEmpty();
	}

	@Test
	void renewalThatComesAfterTheFailureDoesNotPostponeTheRetry() {
		this.store.add(DeadLetterFixture.letter(1), DUE).join();
		StoredRetry taken = take(DUE).get(0);
		this.store.failed(taken, taken.message(), DUE.plusMillis(1)).join();
		this.store.keep(List.of(taken), LATER).join();
		assertThat(take(DUE.plusMillis(1))).singleElement().extracting(StoredRetry::retries).isEqualTo(1);
	}

	@Test
	void whatIsRemovedDoesNotComeBack() {
		this.store.add(DeadLetterFixture.letter(1), DUE).join();
		StoredRetry taken = take(DUE).get(0);
		this.store.remove(taken.id()).join();
		this.store.remove(taken.id()).join();
		this.store.failed(taken, taken.message(), DUE).join();
		this.store.keep(List.of(taken), DUE).join();
		assertThat(this.store.take(LATER, LATER, LATEST, 10).join().records()).isZero();
	}

	@Test
	void thoseThatWaitLongestComeFirstAndOwnersDoNotSeeEachOther() {
		IntStream.range(0, 5).forEach((i) -> this.store.add(DeadLetterFixture.letter(i), DUE.minusSeconds(i)).join());
		assertThat(reopen("two").take(LATER, LATER, LATEST, 10).join().records()).isZero();
		this.store = reopen("one");
		RetryStore.Taken taken = this.store.take(DUE, LATER, LATEST, 2).join();
		assertThat(taken.messages()).extracting((each) -> each.message().metadata().topic())
			.containsExactly("t/4", "t/3");
		assertThat(taken.records()).isEqualTo(5);
		assertThat(taken.nextDue()).isEqualTo(DUE.minusSeconds(2));
	}

	@Test
	void ofManyWhoWantAMessageOneGetsIt() {
		IntStream.range(0, 40).forEach((i) -> this.store.add(DeadLetterFixture.letter(i), DUE).join());
		Set<String> seen = ConcurrentHashMap.newKeySet();
		List<CompletableFuture<RetryStore.Taken>> all = IntStream.range(0, 12)
			.mapToObj((i) -> this.store.take(DUE, LATER, LATEST, 10))
			.toList();
		all.forEach((each) -> each.join()
			.messages()
			.forEach((message) -> assertThat(seen.add(message.id())).as("taken once").isTrue()));
		while (true) {
			List<StoredRetry> rest = take(DUE);
			if (rest.isEmpty()) {
				break;
			}
			rest.forEach((message) -> assertThat(seen.add(message.id())).as("taken once").isTrue());
		}
		assertThat(seen).hasSize(40);
	}

}
