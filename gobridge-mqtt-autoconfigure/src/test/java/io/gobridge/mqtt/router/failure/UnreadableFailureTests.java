package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.stream.IntStream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a handler's exception whose {@code getMessage()} itself throws, as when it builds
 * its text from a field that is {@code null}.
 */
class UnreadableFailureTests extends IsolatingRouterFixture {

	@ParameterizedTest
	@EnumSource(Style.class)
	void anExceptionWhoseGetMessageThrowsStillMakesADeadLetter(Style style) {
		failOneReading(style, new MeterException());
		assertThat(this.letters.get(0).metadata().exceptionMessage()).contains(MeterException.class.getName());
	}

	@ParameterizedTest
	@EnumSource(Style.class)
	void aCauseWhoseGetMessageThrowsStillMakesADeadLetter(Style style) {
		failOneReading(style, new IllegalStateException("Not stored", new MeterException()));
		assertThat(this.letters.get(0).metadata().exceptionMessage()).contains("Not stored");
	}

	@ParameterizedTest
	@EnumSource(Style.class)
	void anOutageBehindAnUnreadableExceptionIsStillWaitedOut(Style style) {
		this.fault = (reading) -> (Exception) new MeterException().initCause(databaseDown());
		deploy(readings(style));
		send(0, 0);
		pass(Duration.ofSeconds(30));
		assertThat(isDegraded()).isTrue();
		this.fault = (reading) -> null;
		awaitAllInOrder();
	}

	private void failOneReading(Style style, Exception failure) {
		Reading bad = new Reading(0, 0);
		this.fault = (reading) -> reading.equals(bad) ? failure : null;
		deploy(readings(style));
		for (int round = 0; round < 20; round++) {
			send(IntStream.range(0, 10));
			pass(Duration.ofSeconds(1));
		}
		assertOnlyGivenUp(bad::equals);
		assertThat(this.router.backlog()).isZero();
	}

	@SuppressWarnings("serial")
	private static final class MeterException extends Exception {

		private String meter;

		@Override
		public String getMessage() {
			return this.meter.strip();
		}

	}

}
