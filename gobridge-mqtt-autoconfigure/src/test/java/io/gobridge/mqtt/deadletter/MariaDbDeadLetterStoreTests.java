package io.gobridge.mqtt.deadletter;

import java.time.Duration;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@EnabledIfMariaDb
@Tag("slow")
class MariaDbDeadLetterStoreTests extends JdbcDeadLetterContractTests {

	@AutoClose
	private static MariaDb server;

	@BeforeAll
	static void start() {
		server = MariaDb.start();
		TestDatabase.create(server.dataSource(), MariaDb.platform());
	}

	@Override
	DataSource dataSource() {
		return server.dataSource();
	}

	@Test
	void aDatabaseThatIsGoneFailsTheWriteAndTakesItWhenItIsBack() {
		DeadLetter letter = DeadLetterFixture.letter(1);
		server.stop();
		try {
			assertThat(store().write(letter)).failsWithin(Duration.ofSeconds(20))
				.withThrowableThat()
				.havingCause()
				.isInstanceOf(StoreException.class)
				.withMessageContaining("jdbc:" + MariaDb.platform() + "://127.0.0.1");
		}
		finally {
			server.startAgain();
		}
		store().write(letter).join();
		assertThat(store().list(null, 10)).containsExactly(letter.metadata());
	}

}
