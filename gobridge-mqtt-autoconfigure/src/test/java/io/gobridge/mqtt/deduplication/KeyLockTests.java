package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;

import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Key;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that recording or deleting many de-duplication keys does not wait for the open
 * transaction of another key.
 */
@Tag("slow")
class KeyLockTests {

	@ParameterizedTest
	@EnumSource
	void aTransactionThatEndsEarlyRecordsOnlyItsUsedKeysBesideAnOpenOne(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		KeyedRoutes.application(database).run((context) -> {
			MessageKeys store = context.getBean(JdbcDeduplication.class).open("default", null);
			for (int size : List.of(2, 20, 100, 600)) {
				besideAnOpenTransaction(store, -size, () -> store.transactShared(keys(size * 1000, size), new First()));
			}
			assertThat(KeyedRoutes.keys(database)).isEqualTo(8);
		});
	}

	@ParameterizedTest
	@EnumSource
	void theCleanUpDeletesBesideAnOpenTransaction(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		KeyedRoutes.application(database).run((context) -> {
			JdbcDeduplication deduplication = context.getBean(JdbcDeduplication.class);
			MessageKeys store = deduplication.open("default", null);
			store.transact(keys(1, 600), false, (verdicts) -> verdicts);
			new JdbcTemplate(database).update("update GOBRIDGE_MESSAGE_KEY set EXPIRES_AT = 1");
			besideAnOpenTransaction(store, 0, () -> {
				deduplication.deleteExpired();
				return true;
			});
			assertThat(KeyedRoutes.keys(database)).isOne();
		});
	}

	private static void besideAnOpenTransaction(MessageKeys store, int key, Callable<?> work) throws Exception {
		store.transact(keys(key, 1), false, (verdicts) -> {
			FutureTask<?> task = new FutureTask<>(work);
			new Thread(task).start();
			return task.get(30, TimeUnit.SECONDS);
		});
	}

	private static List<Key> keys(int from, int count) {
		return IntStream.range(from, from + count)
			.mapToObj((number) -> Key.digest(ByteBuffer.allocate(Integer.BYTES).putInt(number).array()))
			.map((digest) -> TestKeys.of(digest, digest))
			.toList();
	}

	/**
	 * Work that ends its shared transaction early, having used only the first of the
	 * offered keys.
	 */
	private static final class First implements MessageKeys.Work<Verdict> {

		@Override
		public Verdict run(List<Verdict> verdicts) {
			return verdicts.get(0);
		}

		@Override
		public int usedKeys(int offered) {
			return 1;
		}

	}

}
