package io.gobridge.mqtt.ledger;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.TestDatabase;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Tests that a session keeps its history, the topic filters recorded in the ledger, when
 * its {@code url} or {@code cluster-id} changes. A history that moves leaves a "forward"
 * entry that points to its new place.
 */
class ClusterLedgerTests {

	private static final String CLIENT = "billing";

	private static final String A = "mqtt://a";

	private static final String B = "mqtt://b";

	private static final String C = "mqtt://c";

	private SubscriptionLedger ledger = new MinimalLedger();

	@Test
	void clusterTakesOverTheHistoriesOfItsAddressesOnly() {
		single(A).subscribe("a", "both");
		single(B).subscribe("b", "both");
		single(C).subscribe("c");
		assertThat(cluster("one", A, B).filters()).containsExactly("a", "b", "both");
		assertThat(single(C).filters()).containsExactly("c");
	}

	@Test
	void removedFilterDoesNotReturn() {
		single(A).subscribe("old", "kept");
		cluster("one", A, B).unsubscribe("old");
		assertThat(cluster("one", A, B).filters()).containsExactly("kept");
		assertThat(single(A).filters()).containsExactly("kept");
	}

	@Test
	void addressesMayChange() {
		cluster("one", A, B).subscribe("x");
		assertThat(cluster("one", B, A).filters()).containsExactly("x");
		assertThat(cluster("one", "mqtts://d").filters()).containsExactly("x");
		single(C).subscribe("c");
		assertThat(cluster("one", B, C, "tcp://C:1883").filters()).containsExactly("c", "x");
	}

	@Test
	void unknownHistoryStaysUnknownUntilItIsRecorded() {
		assertThat(cluster("one", A, B).load()).isEmpty();
		assertThat(cluster("two", A, B).load()).isEmpty();
		Session single = single(A);
		assertThat(single.load()).isEmpty();
		single.view.remember(single.identity, List.of()).join();
		assertThat(single(A).filters()).isEmpty();
		assertThat(cluster("one", A, B).filters()).isEmpty();
	}

	@Test
	void clusterIdMayBeRenamedRemovedAndSetAgain() {
		cluster("one", A, B).subscribe("1");
		cluster("two", B, C).subscribe("2");
		single(C).subscribe("3");
		assertThat(cluster("one", A, B, C).filters()).containsExactly("1", "2", "3");
		assertThat(cluster("other", "mqtt://d").load()).isEmpty();
	}

	@Test
	void forwardToAHistoryThatHasMovedOnIsNotTrusted() {
		useDatabase();
		cluster("one", A, B).subscribe("1");
		single(A).subscribe("2");
		assertThat(single(B).load()).isEmpty();
	}

	@Test
	void addressWithAQueryIsFoundUnderItsEarlierIdentity() {
		String url = "wss://a/mqtt?token=1";
		this.ledger.remember(LedgerIdentity.earlier(url, CLIENT), entries("old", "kept")).join();
		cluster("one", url, B).unsubscribe("old");
		assertThat(cluster("one", url, B).filters()).containsExactly("kept");
	}

	@Test
	void newestHistoryDecidesProtocolAndIdentifiers() {
		useDatabase();
		LastSeen newest = new LastSeen(Instant.ofEpochSecond(2000), 60);
		LedgerEntry entry = new LedgerEntry(TopicFilter.of("x"), 7, FilterOrigin.REGISTERED);
		LedgerIdentity a = LedgerIdentity.of(A, CLIENT);
		this.ledger.speaks(a, LedgerHistory.MQTT_3_1_1).join();
		this.ledger.remember(a, List.of(entry)).join();
		this.ledger.seen(a, newest).join();
		single(B).subscribe("x");
		this.ledger.seen(LedgerIdentity.of(B, CLIENT), new LastSeen(Instant.ofEpochSecond(1000), 5)).join();
		LedgerHistory expected = new LedgerHistory(List.of(entry), newest, LedgerHistory.MQTT_3_1_1);
		assertThat(cluster("one", A, B).load()).contains(expected);
		assertThat(single(B).load()).contains(expected);
	}

	/**
	 * The parameters are the cluster ids of three successive starts. An empty id means a
	 * single URL without {@code cluster-id}.
	 */
	@ParameterizedTest
	@CsvSource({ ",one,one", ",one,", "one,two,two", "one,two,one", "one,two,", "one,,", "one,,one" })
	void crashAtAnyStepLosesNothing(String before, String interrupted, String after) {
		for (boolean database : List.of(false, true)) {
			DataSource dataSource = database ? TestDatabase.h2() : null;
			boolean crashed = true;
			int steps = 0;
			for (; crashed; steps++) {
				if (database) {
					TestDatabase.clear(dataSource);
				}
				SubscriptionLedger store = database ? jdbc(dataSource) : new MinimalLedger();
				this.ledger = store;
				session(before).subscribe("x", "y");
				this.ledger = new CrashingLedger(store, steps);
				crashed = session(interrupted).read().handle((history, failure) -> failure != null).join();
				this.ledger = store;
				assertThat(session(after).filters()).as("after %d writes", steps).containsExactly("x", "y");
			}
			assertThat(steps).isGreaterThan(2);
		}
	}

	@Test
	void leadersWithAndWithoutAClusterIdFenceEachOther() {
		useDatabase();
		Session first = single(A).leading();
		first.subscribe("1");
		Session second = cluster("one", A, B).leading();
		second.subscribe("2");
		assertDisplaced(first);
		assertThat(single(A).leading().filters()).containsExactly("1", "2");
		assertDisplaced(second);
	}

	private static void assertDisplaced(Session session) {
		assertThatException().isThrownBy(session.view.remember(session.identity, entries("late"))::join)
			.withMessageContaining("does not lead");
	}

	@Test
	void format1Opens() {
		DataSource dataSource = TestDatabase.h2();
		new ResourceDatabasePopulator(new ClassPathResource("released-data/cluster-1/ledger.sql")).execute(dataSource);
		this.ledger = jdbc(dataSource);
		assertThat(cluster("plant", C).filters()).containsExactly("orders/#");
		assertThat(single(A).filters()).containsExactly("orders/#");
		assertThat(single(B).load()).isEmpty();
	}

	/** Stored forwards have the {@code ORIGIN} 4, which no filter has. */
	@Test
	void forwardIsStoredWithAnOriginOfItsOwn() {
		DataSource dataSource = TestDatabase.h2();
		this.ledger = jdbc(dataSource);
		Supplier<List<Integer>> origins = () -> new JdbcTemplate(dataSource).queryForList(
				"SELECT ORIGIN FROM GOBRIDGE_LEDGER_FILTER WHERE SESSION_KEY = ?", Integer.class,
				LedgerIdentity.of(A, CLIENT).key());
		cluster("one", A, B).subscribe("x");
		assertThat(origins.get()).containsExactly(4);
		assertThat(single(A).filters()).containsExactly("x");
		assertThat(origins.get()).containsExactly(0);
	}

	@Test
	void laterFormatIsRefusedUnchanged() {
		LedgerIdentity a = LedgerIdentity.of(A, CLIENT);
		this.ledger.remember(a, entries("$gobridge/moved/2/elsewhere")).join();
		assertThatException().isThrownBy(cluster("one", A, B)::load)
			.havingCause()
			.isInstanceOfSatisfying(StoreException.class,
					(ex) -> assertThat(ex.getKind()).isEqualTo(StoreException.Kind.UNKNOWN_FORMAT));
		assertThat(this.ledger.read(a).join().orElseThrow().entries())
			.isEqualTo(entries("$gobridge/moved/2/elsewhere"));
	}

	private void useDatabase() {
		this.ledger = jdbc(TestDatabase.h2());
	}

	private static SubscriptionLedger jdbc(DataSource dataSource) {
		return new JdbcSubscriptionLedger(new JdbcStore(dataSource, Runnable::run));
	}

	private Session session(String clusterId) {
		return (clusterId != null) ? cluster(clusterId, A, B) : single(A);
	}

	private Session single(String url) {
		return new Session(new ClusterLedger(this.ledger, List.of(), CLIENT), LedgerIdentity.of(url, CLIENT));
	}

	private Session cluster(String id, String... urls) {
		return new Session(new ClusterLedger(this.ledger, List.of(urls), CLIENT), LedgerIdentity.ofCluster(id, CLIENT));
	}

	private static List<LedgerEntry> entries(String... filters) {
		return Stream.of(filters).map((filter) -> new LedgerEntry(TopicFilter.of(filter), 1)).toList();
	}

	/** One start of a session, which reads its history before it changes it. */
	private record Session(SubscriptionLedger view, LedgerIdentity identity) {

		Session leading() {
			return new Session(new ExclusiveLedger(this.view, () -> true), this.identity);
		}

		CompletableFuture<Optional<LedgerHistory>> read() {
			return this.view.read(this.identity, null);
		}

		Optional<LedgerHistory> load() {
			return read().join();
		}

		List<String> filters() {
			return load().orElseThrow().filters().stream().map(TopicFilter::value).toList();
		}

		void subscribe(String... filters) {
			load();
			this.view.remember(this.identity, entries(filters)).join();
		}

		void unsubscribe(String filter) {
			load();
			this.view.forget(this.identity, List.of(TopicFilter.of(filter))).join();
		}

	}

	/**
	 * An in-memory ledger with only the methods that an application's own ledger must
	 * implement.
	 */
	private static final class MinimalLedger implements SubscriptionLedger {

		private final Map<LedgerIdentity, Map<TopicFilter, LedgerEntry>> histories = new HashMap<>();

		@Override
		public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
			return CompletableFuture.completedFuture(
					Optional.ofNullable(this.histories.get(identity)).map((all) -> LedgerHistory.of(all.values())));
		}

		@Override
		public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
			Map<TopicFilter, LedgerEntry> history = this.histories.computeIfAbsent(identity, (key) -> new HashMap<>());
			entries.forEach((entry) -> history.put(entry.filter(), entry));
			return CompletableFuture.completedFuture(null);
		}

		@Override
		public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
			filters.forEach(this.histories.get(identity)::remove);
			return CompletableFuture.completedFuture(null);
		}

	}

	/** Imitates a crash, by failing every write after the given number of writes. */
	private static final class CrashingLedger implements SubscriptionLedger {

		private final SubscriptionLedger ledger;

		private int writes;

		CrashingLedger(SubscriptionLedger ledger, int writes) {
			this.ledger = ledger;
			this.writes = writes;
		}

		@Override
		public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
			return this.ledger.read(identity);
		}

		@Override
		public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
			return write(() -> this.ledger.remember(identity, entries));
		}

		@Override
		public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
			return write(() -> this.ledger.forget(identity, filters));
		}

		@Override
		public CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
			return write(() -> this.ledger.seen(identity, seen));
		}

		private CompletableFuture<Void> write(Supplier<CompletableFuture<Void>> write) {
			return (this.writes-- > 0) ? write.get() : CompletableFuture.failedFuture(new IllegalStateException());
		}

	}

}
