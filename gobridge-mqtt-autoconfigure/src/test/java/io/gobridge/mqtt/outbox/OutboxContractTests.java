package io.gobridge.mqtt.outbox;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.OutboundPublish;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * What every outbox has to do.
 */
abstract class OutboxContractTests {

	static final int ROOM = 100;

	private static final Instant STORED = Instant.parse("2026-05-01T10:00:00.123Z");

	private final AtomicInteger number = new AtomicInteger();

	private Outbox outbox;

	/**
	 * Opens an empty outbox with room for {@value #ROOM} messages.
	 */
	abstract Outbox open();

	/**
	 * Opens the same outbox again, as a new process would.
	 */
	abstract Outbox reopen();

	@BeforeEach
	void begin() {
		this.outbox = open();
		assertThat(this.outbox.size().join()).isEqualTo(Outbox.Size.EMPTY);
	}

	Outbox outbox() {
		return this.outbox;
	}

	static OutboundPublish message(String topic) {
		return new OutboundPublish(topic, new byte[] { 1, 2 }, 1, false, false, null, null, null, null,
				UserProperties.empty());
	}

	OutboxRecord store(String topic) {
		OutboxRecord record = new OutboxRecord("m-" + this.number.incrementAndGet(), STORED, message(topic));
		this.outbox.store(record).join();
		return record;
	}

	static List<String> topics(List<Outbox.Entry> entries) {
		return entries.stream().map((entry) -> entry.record().publish().topic()).toList();
	}

	@Test
	void everythingOfAMessageIsKept() {
		OutboundPublish publish = new OutboundPublish("a/\u00e4/\uD83D\uDE00", new byte[] { 0, -1, 7 }, 2, true, true,
				4_294_967_295L, "text/plain", "reply/to", new byte[] { 9 },
				UserProperties.empty().and("k", "1").and("k", "2"));
		this.outbox.store(new OutboxRecord("id", STORED, publish)).join();
		this.outbox = reopen();
		OutboxRecord found = this.outbox.read(Set.of(), 10).join().get(0).record();
		assertThat(found.id()).isEqualTo("id");
		assertThat(found.storedAt()).isEqualTo(STORED);
		assertThat(found.publish()).usingRecursiveComparison().isEqualTo(publish);
	}

	@Test
	void whatIsNotThereStaysAway() {
		this.outbox
			.store(new OutboxRecord("id", STORED,
					new OutboundPublish("t", new byte[0], 1, false, false, null, null, null, null,
							UserProperties.empty())))
			.join();
		OutboundPublish found = this.outbox.read(Set.of(), 10).join().get(0).record().publish();
		assertThat(found.payload()).isEmpty();
		assertThat(found.messageExpiry()).isNull();
		assertThat(found.contentType()).isNull();
		assertThat(found.responseTopic()).isNull();
		assertThat(found.correlationData()).isNull();
	}

	@Test
	void isReadInOrderWithoutWhatIsTaken() {
		IntStream.range(0, 20).forEach((i) -> store("t/" + i));
		List<Outbox.Entry> first = this.outbox.read(Set.of(), 5).join();
		assertThat(topics(first)).containsExactly("t/0", "t/1", "t/2", "t/3", "t/4");
		// The lower ones are there again when only higher ones are left out.
		Set<String> taken = Set.of(first.get(1).key(), first.get(4).key());
		assertThat(topics(this.outbox.read(taken, 5).join())).containsExactly("t/0", "t/2", "t/3", "t/5", "t/6");
	}

	@Test
	void whatIsRemovedIsGoneAlsoAfterARestart() {
		IntStream.range(0, 4).forEach((i) -> store("t/" + i));
		List<Outbox.Entry> all = this.outbox.read(Set.of(), 10).join();
		this.outbox.remove(List.of(all.get(0).key(), all.get(2).key(), "missing")).join();
		this.outbox.remove(List.of(all.get(0).key())).join();
		this.outbox = reopen();
		assertThat(topics(this.outbox.read(Set.of(), 10).join())).containsExactly("t/1", "t/3");
		store("t/4");
		assertThat(topics(this.outbox.read(Set.of(), 10).join())).containsExactly("t/1", "t/3", "t/4");
	}

	@Test
	void scanListsNewestFirstAndItsKeysAreReadInTheGivenOrder() {
		List.of("a", "b", "\u00e4/\uD83D\uDE00").forEach(this::store);
		List<Outbox.Listed> listed = new ArrayList<>();
		this.outbox.scan(listed::add).join();
		List<String> keys = listed.stream().map(Outbox.Listed::key).toList();
		this.outbox.remove(List.of(keys.get(1))).join();
		assertThat(topics(this.outbox.read(keys).join())).containsExactly("\u00e4/\uD83D\uDE00", "a");
		store("d");
		listed.clear();
		this.outbox.scan(listed::add).join();
		assertThat(listed).extracting(Outbox.Listed::topic).containsExactly("d", "\u00e4/\uD83D\uDE00", "a");
	}

	@Test
	void aPositionIsNotUsedAgain() {
		store("t/1");
		String first = this.outbox.read(Set.of(), 10).join().get(0).key();
		this.outbox.remove(List.of(first)).join();
		store("t/2");
		assertThat(this.outbox.read(Set.of(), 10).join().get(0).key()).isNotEqualTo(first);
	}

	@Test
	void isRefusedWhenItIsFullAndTakesMessagesAgainWhenItIsNot() {
		IntStream.range(0, ROOM).forEach((i) -> store("t/" + i));
		// A database is counted from time to time.
		Outbox.Size size = this.outbox.size().join();
		assertThat(size.records()).isEqualTo(ROOM);
		assertThat(size.oldest()).isEqualTo(STORED);
		assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> store("t/one-too-many"))
			.withCauseInstanceOf(OutboxFullException.class)
			.withMessageContaining(Integer.toString(ROOM))
			.withMessageContaining("gobridge.mqtt.publish.outbox.max-records");
		this.outbox.remove(List.of(this.outbox.read(Set.of(), 1).join().get(0).key())).join();
		store("t/" + ROOM);
		assertThat(topics(this.outbox.read(Set.of(), 2 * ROOM).join())).hasSize(ROOM)
			.doesNotContain("t/0", "t/one-too-many")
			.endsWith("t/" + ROOM);
	}

	@Test
	void severalThreadsLoseNothing() {
		List<CompletableFuture<Void>> threads = new ArrayList<>();
		for (int thread = 0; thread < 4; thread++) {
			String topic = "thread/" + thread;
			threads.add(CompletableFuture.runAsync(() -> IntStream.range(0, 20)
				.forEach((i) -> this.outbox
					.store(new OutboxRecord(topic + "-" + i, STORED.plusMillis(i), message(topic)))
					.join())));
		}
		threads.forEach(CompletableFuture::join);
		List<Outbox.Entry> all = this.outbox.read(Set.of(), ROOM).join();
		assertThat(all).hasSize(80);
		for (int thread = 0; thread < 4; thread++) {
			String topic = "thread/" + thread;
			assertThat(all.stream()
				.map(Outbox.Entry::record)
				.filter((record) -> record.publish().topic().equals(topic))
				.map(OutboxRecord::storedAt)).isSorted();
		}
	}

	@Test
	void isHeldByOne() {
		assertThat(this.outbox.hold().join()).isTrue();
		assertThat(this.outbox.hold().join()).as("renewed").isTrue();
		this.outbox.release().join();
		assertThat(this.outbox.hold().join()).isTrue();
	}

}
