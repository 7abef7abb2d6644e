package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.zaxxer.hikari.HikariDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.util.Assert;

import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Key;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.transaction.DatabaseFailures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests de-duplication keys in each database: concurrent instances, retention, and a
 * table that goes missing.
 */
@ParameterizedClass
@EnumSource(DatabaseKind.class)
@Tag("slow")
class JdbcMessageKeysTests {

	private static final Duration RETENTION = Duration.ofDays(7);

	private final SteppedClock clock = new SteppedClock();

	private final List<JdbcDeduplication> instances = new ArrayList<>();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private final HikariDataSource pool = new HikariDataSource();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.pool);

	private volatile boolean creates = true;

	@Parameter
	DatabaseKind kind;

	@BeforeEach
	void connect() {
		this.pool.setDataSource(this.kind.createEmpty());
		this.pool.setMinimumIdle(0);
	}

	@AfterEach
	void close() {
		this.threads.shutdownNow();
		this.instances.forEach(JdbcDeduplication::close);
		this.pool.close();
	}

	@Test
	void instancesThatInsertTheSameBatchesInAnyOrderHandleEachKeyOnce() throws Exception {
		List<Callable<Integer>> work = new ArrayList<>();
		for (int instance = 0; instance < 3; instance++) {
			Random random = new Random(instance);
			MessageKeys keys = instance("app");
			work.add(() -> {
				int fresh = 0;
				for (int round = 0; round < 20; round++) {
					List<Key> batch = keys(round * 10, 30);
					Collections.shuffle(batch, random);
					fresh += Collections.frequency(record(keys, batch), Verdict.NEW);
				}
				return fresh;
			});
		}
		int fresh = 0;
		for (Future<Integer> each : this.threads.invokeAll(work)) {
			fresh += each.get();
		}
		assertThat(fresh).isEqualTo(220).isEqualTo(rows());
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aSecondInstanceWaitsForTheOutcomeOfTheFirst(boolean commits) throws Exception {
		assumeTrue(this.kind != DatabaseKind.H2, "H2 gives up after its lock timeout of two seconds");
		MessageKeys other = instance("app");
		List<Future<List<Verdict>>> waiting = new ArrayList<>();
		Throwable failure = catchThrowable(() -> instance("app").transact(keys(0, 1), false, (verdicts) -> {
			// Two transactions wait for the key, because in MariaDB two waiters deadlock
			// when the lock's holder rolls back.
			waiting.add(this.threads.submit(() -> record(other, keys(0, 1))));
			waiting.add(this.threads.submit(() -> record(other, keys(0, 1))));
			// Poll slowly: MariaDB refreshes innodb_trx only after 100 ms without a read.
			await().pollInterval(Duration.ofMillis(150))
				.until(() -> this.jdbc.queryForObject((this.kind == DatabaseKind.MARIADB)
						? "select count(*) from information_schema.innodb_trx where trx_state = 'LOCK WAIT'"
						: "select count(*) from pg_locks where not granted", Integer.class) == 2);
			Assert.state(commits, "rolled back");
			return verdicts;
		}));
		assertThat(failure == null).isEqualTo(commits);
		assertThat(List.of(waiting.get(0).get().get(0), waiting.get(1).get().get(0)))
			.containsExactlyInAnyOrder(Verdict.DUPLICATE, commits ? Verdict.DUPLICATE : Verdict.NEW);
	}

	@Test
	void applicationsDoNotShareKeys() throws Exception {
		for (String application : List.of("app", "App", "")) {
			assertThat(record(instance(application), keys(0, 1))).containsExactly(Verdict.NEW);
		}
	}

	@Test
	void keysAreKeptForTheRetentionAndThenDeletedInSteps() throws Exception {
		MessageKeys keys = instance("app");
		assertThat(record(keys, keys(0, 1200))).containsOnly(Verdict.NEW);
		this.clock.advance(RETENTION.minusMillis(1));
		List<Key> reused = List.of(TestKeys.of(keys(0, 1).get(0).value(), Key.digest(new byte[1])));
		assertThat(keys.<List<Verdict>>transact(reused, true, (verdicts) -> verdicts)).containsExactly(Verdict.NEW);
		this.instances.get(0).deleteExpired();
		assertThat(record(keys, keys(0, 1200))).containsOnly(Verdict.DUPLICATE);
		this.clock.advance(Duration.ofMillis(1));
		new ExpirySweep(new KeyTable(this.pool, (connection) -> false, new KeyCensus(SortedKeyFormat.DIGESTS)))
			.run(this.clock.now().toEpochMilli(), () -> true);
		assertThat(rows()).isEqualTo(701);
		this.instances.get(0).deleteExpired();
		assertThat(rows()).as("the redriven message and the key that it is found by").isEqualTo(2);
		assertThat(record(keys, reused)).containsExactly(Verdict.DUPLICATE);
		assertThat(record(keys, keys(1, 1))).containsExactly(Verdict.NEW);
	}

	@Test
	void aTableThatGoesMissingIsAnOutageThatNamesTheRemedy() throws Exception {
		MessageKeys keys = instance("app");
		this.jdbc.execute("drop table GOBRIDGE_MESSAGE_KEY");
		this.creates = false;
		for (int attempt = 0; attempt < 2; attempt++) {
			assertThatThrownBy(() -> record(keys, keys(0, 2)))
				.hasMessageContaining("jdbc/deduplication/" + this.kind.platform())
				.matches(DatabaseFailures::isUnavailable);
		}
		this.creates = true;
		assertThat(record(keys, keys(0, 2))).containsOnly(Verdict.NEW);
	}

	@Test
	void theScriptForMySqlCanBeRunAgain() throws Exception {
		assumeTrue(this.kind == DatabaseKind.MARIADB);
		ClassPathResource script = new ClassPathResource(KeySchema.SCRIPTS + "mysql/R__gobridge_deduplication_001.sql");
		new ResourceDatabasePopulator(script, script).execute(this.pool);
		this.creates = false;
		assertThat(record(instance("app"), keys(0, 2))).containsOnly(Verdict.NEW);
	}

	private MessageKeys instance(String application) {
		JdbcDeduplication instance = new JdbcDeduplication(
				new StaticListableBeanFactory(Map.of("manager", new JdbcTransactionManager(this.pool))), application,
				(session) -> RETENTION, (session) -> DeduplicationKeys.DIGEST, (session) -> Duration.ZERO,
				(connection) -> this.creates, this.clock, () -> null);
		this.instances.add(instance);
		return instance.open("default", null);
	}

	private static List<Verdict> record(MessageKeys keys, List<Key> batch) throws Exception {
		return keys.transact(batch, false, (verdicts) -> verdicts);
	}

	private static List<Key> keys(int from, int count) {
		return IntStream.range(from, from + count)
			.mapToObj((number) -> TestKeys.of(Key.digest(Integer.toString(number).getBytes(StandardCharsets.UTF_8)),
					Key.digest()))
			.collect(Collectors.toCollection(ArrayList::new));
	}

	private int rows() {
		return this.jdbc.queryForObject("select count(*) from GOBRIDGE_MESSAGE_KEY", Integer.class);
	}

}
