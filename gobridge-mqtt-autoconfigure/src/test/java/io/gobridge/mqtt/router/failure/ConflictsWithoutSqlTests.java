package io.gobridge.mqtt.router.failure;

import java.util.List;

import com.mongodb.MongoException;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.neo4j.driver.exceptions.TransientException;

import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.data.mongodb.core.MongoExceptionTranslator;

import static org.assertj.core.api.Assertions.assertThat;

/** Classifies the exceptions of the drivers of MongoDB and Neo4j. */
class ConflictsWithoutSqlTests {

	private static final RetryableFailures WITHOUT_VIOLATIONS = new RetryableFailures(
			List.of(DataIntegrityViolationException.class), List.of());

	@ParameterizedTest
	@CsvSource({ "TransientTransactionError, true", "UnknownTransactionCommitResult, false",
			"TransientTransactionError UnknownTransactionCommitResult, false", "RetryableWriteError, false" })
	void onlyATransientTransactionErrorOfMongoDbIsAConflict(String labels, boolean conflict) {
		MongoException error = new MongoException(112, "WriteConflict");
		List.of(labels.split(" ")).forEach(error::addLabel);
		Throwable failure = new MongoExceptionTranslator().translateExceptionIfPossible(error);

		assertThat(DatabaseFailures.isLockConflict(failure)).isEqualTo(conflict);
		assertThat(DatabaseFailures.isConstraintViolation(failure)).isEqualTo(!conflict);
		assertThat(WITHOUT_VIOLATIONS.contains(failure)).isEqualTo(conflict);
	}

	@ParameterizedTest
	@CsvSource({ "DeadlockDetected, true", "LockAcquisitionTimeout, true", "Outdated, true", "Terminated, false" })
	void aDeadlockOrLockTimeoutOfNeo4jIsAConflict(String code, boolean conflict) {
		Throwable failure = new TransientDataAccessResourceException("Failed",
				new TransientException("Neo.TransientError.Transaction." + code, "Failed"));

		assertThat(DatabaseFailures.isLockConflict(failure)).isEqualTo(conflict);
	}

}
