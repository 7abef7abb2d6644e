package io.gobridge.mqtt.router.failure;

import java.io.IOException;
import java.sql.SQLRecoverableException;
import java.util.List;

import org.junit.jupiter.api.Test;

import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.RecoverableDataAccessException;

import static org.assertj.core.api.Assertions.assertThat;

class RetryableOutageTests {

	private final Exception outage = new RecoverableDataAccessException("lost",
			new SQLRecoverableException("lost", "08S01"));

	@Test
	void oneOutageExceptionStandsForAll() {
		assertThat(isRetried(Exception.class, DataAccessResourceFailureException.class)).isTrue();
	}

	@Test
	void specificExclusionWins() {
		assertThat(isRetried(RecoverableDataAccessException.class, DataAccessResourceFailureException.class)).isFalse();
	}

	@Test
	void anUnrelatedRetryableExceptionDoesNotMakeAnOutageRetryable() {
		assertThat(isRetried(Exception.class, IOException.class)).isFalse();
	}

	private boolean isRetried(Class<? extends Throwable> excluded, Class<? extends Throwable> included) {
		return new RetryableFailures(List.of(excluded), List.of(included)).contains(this.outage);
	}

}
