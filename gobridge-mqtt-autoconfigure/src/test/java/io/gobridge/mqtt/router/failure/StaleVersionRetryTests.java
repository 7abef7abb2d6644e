package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.transaction.TransactionTracker;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the quick retries after a failed optimistic lock, with a real transaction
 * manager.
 */
class StaleVersionRetryTests extends IsolatingRouterFixture {

	private static final Duration ORDINARY_RETRIES = Duration.ofSeconds(4);

	private final TransactionTemplate transactions = new TransactionTemplate(trackedManager());

	private static JdbcTransactionManager trackedManager() {
		JdbcTransactionManager manager = new JdbcTransactionManager(
				new SingleConnectionDataSource("jdbc:h2:mem:", true));
		TransactionTracker.track(manager);
		return manager;
	}

	private Exception rolledBack() {
		this.transactions.executeWithoutResult(TransactionStatus::setRollbackOnly);
		return new OptimisticLockingFailureException("stale");
	}

	@ParameterizedTest
	@EnumSource(names = { "PLAIN", "MANUAL", "BATCH" })
	void keysThatLoseForSecondsMakeNeitherDeadLettersNorAnOutage(Style style) {
		deploy(readings(style));
		this.fault = (reading) -> rolledBack();
		send(IntStream.range(0, 6));
		pass(Duration.ofSeconds(8));
		assertThat(isDegraded()).isFalse();

		this.fault = (reading) -> null;
		pass(Duration.ofMillis(400));

		assertThat(this.stored).isEqualTo(this.sent);
		assertThat(this.letters).isEmpty();
	}

	@Test
	void theOrdinaryRetriesFollowTheQuickOnes() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> rolledBack();
		send(0);
		pass(Duration.ofMillis(10_200));
		int quick = this.failedCalls;

		pass(ORDINARY_RETRIES);

		assertThat(attemptsOfLetters()).singleElement().isIn(quick + 2, quick + 3);
	}

	@Test
	void payloadsWithAStaleVersionBuildUpNoBacklogBetweenGoodOnes() {
		deploy(readings(Style.PLAIN));
		Predicate<Reading> isStale = (reading) -> reading.number() % 2 == 0;
		this.fault = (reading) -> isStale.test(reading) ? rolledBack() : null;
		for (int i = 0; i < 300; i++) {
			send(0);
			pass(Duration.ofMillis(200));
		}

		pass(ORDINARY_RETRIES);

		assertOnlyGivenUp(isStale);
	}

	@Test
	void aKeyGetsQuickRetriesAgainSomeMinutesAfterAStalePayload() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> rolledBack();
		send(0);
		pass(Duration.ofMinutes(4));

		send(0);
		pass(Duration.ofSeconds(9));
		this.fault = (reading) -> null;
		pass(Duration.ofSeconds(1));

		assertOnlyGivenUp((reading) -> reading.number() == 0);
	}

	@Test
	void aCallThatHasAlsoCommittedGetsOnlyTheOrdinaryRetries() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> {
			this.transactions.executeWithoutResult(TransactionStatus::flush);
			return rolledBack();
		};
		send(0);

		pass(ORDINARY_RETRIES);

		assertThat(attemptsOfLetters()).containsExactly(4);
	}

	@Test
	void aFailureHandlerDecidesBeforeTheQuickRetries() {
		deploy(readings(Style.PLAIN).failureHandler((failure) -> MqttFailureDecision.RETRY));
		this.fault = (reading) -> rolledBack();
		send(0);

		pass(ORDINARY_RETRIES);

		assertThat(attemptsOfLetters()).containsExactly(4);
	}

}
