package io.gobridge.mqtt.ledger;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class EmbeddedSubscriptionLedgerTests extends SubscriptionLedgerContractTests {

	private final List<EmbeddedStore> stores = new ArrayList<>();

	@Override
	SubscriptionLedger open() {
		try {
			return open(new EmbeddedStore(Files.createTempDirectory("gobridge-ledger")));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private SubscriptionLedger open(EmbeddedStore store) {
		this.stores.add(store);
		return new EmbeddedSubscriptionLedger(store);
	}

	@Override
	SubscriptionLedger reopen() {
		store().close();
		return open(new EmbeddedStore(store().directory()));
	}

	private EmbeddedStore store() {
		return this.stores.get(this.stores.size() - 1);
	}

	@AfterEach
	void close() throws IOException {
		this.stores.forEach(EmbeddedStore::close);
		FileSystemUtils.deleteRecursively(store().directory());
	}

	@Test
	void aProcessThatIsKilledLeavesWhatWasRememberedAndForgottenAsAWhole() {
		store().close();
		Path directory = store().directory();
		try (ChildProcess writer = new ChildJvm().heap("128m").start(Writer.class, directory.toString())) {
			int acknowledged = 0;
			for (int i = 0; i < 30; i++) {
				acknowledged = Integer.parseInt(String.valueOf(writer.line()));
			}
			writer.kill();
			String last = writer.lastLine();
			acknowledged = (last != null) ? Integer.parseInt(last) : acknowledged;
			List<Integer> left = reopen().read(SESSION)
				.join()
				.orElseThrow()
				.entries()
				.stream()
				.map(LedgerEntry::identifier)
				.distinct()
				.sorted()
				.toList();
			// Remembered before the one before was forgotten: one generation, or two.
			assertThat(left).hasSizeBetween(1, 2);
			int newest = left.get(left.size() - 1);
			assertThat(newest).isBetween(acknowledged, acknowledged + 1);
			assertThat(reopen().read(SESSION).join().orElseThrow().entries()).hasSize(left.size() * Writer.FILTERS);
		}
	}

	@Test
	void anEntryThatIsNoFilterIsRefusedWithoutBeingShown() {
		remember(SESSION, entry("a", 1));
		store().call((transaction) -> {
			transaction.put("ledger", SESSION.key() + "/secret/#/x", new byte[4]);
			return null;
		});
		assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> entries(SESSION))
			.withCauseInstanceOf(StoreException.class)
			.satisfies((ex) -> assertThat(ex.getCause()).hasMessageNotContaining("secret")
				.hasMessageNotContaining(SESSION.key())
				.hasNoCause());
	}

	@Test
	void whatTheFirstVersionWroteIsReadWithoutAnOrigin() {
		store().call((transaction) -> {
			transaction.put("ledger", SESSION.key(), new byte[0]);
			transaction.put("ledger", SESSION.key() + "/a", new byte[] { 0, 0, 0, 7 });
			return null;
		});
		assertThat(entries(SESSION)).containsExactly(entry("a", 7));
		remember(SESSION, new LedgerEntry(TopicFilter.of("a"), 7, FilterOrigin.DECLARED));
		assertThat(entries(SESSION)).extracting(LedgerEntry::origin).containsExactly(FilterOrigin.DECLARED);
	}

	@Test
	void whatALaterVersionWroteIsRefusedAndLeftAlone() {
		remember(SESSION);
		for (byte[] value : List.of(new byte[] { 0, 0, 0, 7, 1, 9 }, new byte[] { 0, 0, 0, 7, 4 })) {
			store().call((transaction) -> {
				transaction.put("ledger", SESSION.key() + "/a", value);
				return null;
			});
			assertLaterVersion();
		}
		for (byte[] value : List.of(new byte[17], new byte[18], new byte[] { 6 }, new byte[] { 4, 4 })) {
			store().call((transaction) -> {
				transaction.remove("ledger", SESSION.key() + "/a");
				transaction.put("ledger", SESSION.key(), value);
				return null;
			});
			assertLaterVersion();
		}
	}

	private void assertLaterVersion() {
		assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> entries(SESSION))
			.havingCause()
			.isInstanceOfSatisfying(StoreException.class,
					(ex) -> assertThat(ex.getKind()).isEqualTo(StoreException.Kind.UNKNOWN_FORMAT))
			.withMessageContaining("later version");
	}

	/**
	 * Remembers generations of filters and forgets each when the next one is there.
	 */
	static final class Writer {

		static final int FILTERS = 25;

		private Writer() {
		}

		/**
		 * Runs until it is killed.
		 * @param args the directory
		 */
		public static void main(String... args) {
			try (EmbeddedStore store = new EmbeddedStore(Path.of(args[0]))) {
				SubscriptionLedger ledger = new EmbeddedSubscriptionLedger(store);
				for (int i = 1;; i++) {
					ledger.remember(SESSION, generation(i)).join();
					System.out.println(i);
					ledger.forget(SESSION, generation(i - 1).stream().map(LedgerEntry::filter).toList()).join();
				}
			}
		}

		private static List<LedgerEntry> generation(int number) {
			List<LedgerEntry> entries = new ArrayList<>();
			for (int i = 0; i < FILTERS; i++) {
				entries.add(new LedgerEntry(TopicFilter.of("g/" + number + "/" + i), number));
			}
			return entries;
		}

	}

	@Test
	void aHistoryIsFoundUnderItsEarlierIdentityAndKeptUnderTheNewOne() {
		SubscriptionLedger ledger = open();
		LedgerIdentity earlier = LedgerIdentity.earlier("wss://broker?token=S1", "me");
		LedgerIdentity now = LedgerIdentity.of("wss://broker?token=S1", "me");
		assertThat(earlier).isNotNull();
		assertThat(ledger.read(now, earlier).join()).isEmpty();
		LedgerEntry entry = new LedgerEntry(TopicFilter.of("a/#"), 7, FilterOrigin.DECLARED);
		LastSeen seen = new LastSeen(Instant.ofEpochMilli(5), 60);
		ledger.remember(earlier, List.of(entry)).join();
		ledger.seen(earlier, seen).join();
		ledger.speaks(earlier, LedgerHistory.MQTT_3_1_1).join();
		LedgerHistory found = ledger.read(now, earlier).join().orElseThrow();
		assertThat(found).isEqualTo(new LedgerHistory(List.of(entry), seen, LedgerHistory.MQTT_3_1_1));
		assertThat(ledger.read(now).join()).hasValue(found);
	}

}
