package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Key;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * A de-duplication key marks its message as handled only once the handler has succeeded,
 * even if the handler commits earlier.
 */
@Tag("slow")
class EarlyCommitTests {

	@ParameterizedTest
	@EnumSource(names = { "H2", "MARIADB" })
	void aBatchThatFailsAfterAnImplicitCommitIsHandledAgain(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		KeyedRoutes.application(database).run((context) -> {
			MessageKeys store = context.getBean(JdbcDeduplication.class).open("default", null);
			store.transact(keys(1, 1), false, (verdicts) -> verdicts);

			assertThatThrownBy(() -> store.transact(keys(1, 3), false, (verdicts) -> {
				new JdbcTemplate(database).execute("create table archive (id int)");
				throw new IllegalStateException("out of range");
			})).hasMessage("out of range");

			assertThat(KeyedRoutes.keys(database)).isEqualTo(3);
			assertThatThrownBy(() -> store.transactShared(keys(1, 4), (verdicts) -> verdicts))
				.isInstanceOf(ConcurrencyFailureException.class);
			assertThat(verdicts(store, 4)).containsExactly(Verdict.DUPLICATE, Verdict.NEW, Verdict.NEW, Verdict.NEW);
			assertThat(verdicts(store, 4)).containsOnly(Verdict.DUPLICATE);
		});
	}

	@ParameterizedTest
	@EnumSource
	void aSharedTransactionStoresNoKeyEarlyAndYieldsToACopyElsewhere(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		JdbcTemplate jdbc = new JdbcTemplate(database);
		jdbc.execute("create table reading (id int)");
		KeyedRoutes.application(database).run((context) -> {
			MessageKeys store = context.getBean(JdbcDeduplication.class).open("default", null);

			assertThatThrownBy(() -> store.transactShared(keys(1, 3), (verdicts) -> {
				jdbc.execute("commit");
				jdbc.update("insert into reading values (1)");
				FutureTask<?> copy = new FutureTask<>(() -> store.transact(keys(2, 2), false, (known) -> known));
				new Thread(copy).start();
				return copy.get();
			})).isInstanceOf(ConcurrencyFailureException.class);

			assertThat(jdbc.queryForList("select id from reading")).isEmpty();
			assertThat(verdicts(store, 3)).containsExactly(Verdict.NEW, Verdict.DUPLICATE, Verdict.NEW);
		});
	}

	@ParameterizedTest
	@EnumSource(names = { "H2", "MARIADB" })
	void storedPendingClaimsDoNotCount(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		new ResourceDatabasePopulator(kind.released("21927824/keys"),
				new ClassPathResource("released-data/key-claims-2/pending.sql"))
			.execute(database);
		List<String> topics = KeyedApplication.topicsOf("known");

		assertThat(KeyedApplication.deliver(database, topics)).containsExactlyInAnyOrderElementsOf(topics);
		assertThat(KeyedApplication.deliver(database, topics)).isEmpty();
	}

	private static List<Verdict> verdicts(MessageKeys store, int count) throws Exception {
		return store.transact(keys(1, count), false, (verdicts) -> verdicts);
	}

	private static List<Key> keys(int first, int last) {
		return IntStream.rangeClosed(first, last)
			.mapToObj((number) -> Key.digest(ByteBuffer.allocate(Integer.BYTES).putInt(number).array()))
			.map((digest) -> TestKeys.of(digest, digest))
			.toList();
	}

}
