package io.gobridge.mqtt.router.failure;

import java.sql.SQLException;
import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.dao.OptimisticLockingFailureException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests retries after a deadlock or another conflict between transactions. A conflict is
 * not the message's fault, so it must not mark the message's key as broken, which would
 * deny that key further retries.
 */
class ConflictRetryTests extends IsolatingRouterFixture {

	private static final Duration RETRIES = Duration.ofSeconds(4);

	private static Exception recordChanged() {
		return new SQLException("Record has changed since last read", "HY000", 1020);
	}

	@ParameterizedTest
	@CsvSource({ "40001, 1213", "HY000, 1020", "HY000, 1205", "HY000, 3572", "40P01, 0", "55P03, 0", "HYT00, 50200",
			"90131, 90131" })
	void aConflictIsRetriedBeyondTheLastRetry(String state, int code) {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == 0) ? new SQLException("lost", state, code) : null;
		send(0, 1, 0);
		pass(RETRIES.multipliedBy(2));
		this.fault = (reading) -> null;
		pass(Duration.ofSeconds(10));
		assertThat(this.letters).isEmpty();
		assertThat(this.stored).isEqualTo(this.sent);
	}

	@ParameterizedTest
	@EnumSource
	void aConflictThatOutlastsTheOutageTimeoutIsGivenUpAndBreaksNoKey(Style style) {
		this.outageTimeout = Duration.ofSeconds(6);
		deploy(readings(style));
		this.fault = (reading) -> (reading.device() == 0) ? recordChanged() : null;
		send(0, 1, 0);
		pass(Duration.ofSeconds(40));
		assertThat(attemptsOfLetters()).hasSize(2).allMatch((attempts) -> attempts > 4);
	}

	@Test
	void aBrokenKeyDoesNotLoseAGoodMessageToAConflict() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == 0) ? foreignKey() : null;
		send(0, 1);
		pass(RETRIES);
		this.fault = (reading) -> recordChanged();
		send(0);
		this.fault = (reading) -> null;
		pass(RETRIES);
		assertThat(this.stored.get(0)).containsExactly(1);
	}

	@Test
	void aLastingConflictKeepsItsPauses() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> recordChanged();
		send(0);
		// Time for the first attempt and five retries, after pauses of 0.5, 1, 2, 4 and 8
		// s.
		pass(Duration.ofSeconds(20));
		assertThat(this.failedCalls).isEqualTo(6);
	}

	@Test
	void aStaleVersionWithoutARollbackGetsItsRetriesAndBreaksNoKey() {
		deploy(readings(Style.PLAIN));
		this.fault = (reading) -> (reading.device() == 0) ? new OptimisticLockingFailureException("stale") : null;
		send(0, 1, 0);
		pass(RETRIES.multipliedBy(2));
		assertThat(attemptsOfLetters()).containsExactly(4, 4);
	}

}
