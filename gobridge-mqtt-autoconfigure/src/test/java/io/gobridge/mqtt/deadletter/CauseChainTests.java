package io.gobridge.mqtt.deadletter;

import java.sql.SQLException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** Tests which causes, messages and stack frames of an exception a dead letter keeps. */
class CauseChainTests {

	private static final String REPOSITORY = "com.example.Meters.save(Meters.java:12)";

	private static final String HANDLER = "com.example.Readings.on(Readings.java:34)";

	@Test
	void aFailedStatementNamesItsLineAndTheDriversException() {
		JdbcTemplate template = new JdbcTemplate(DatabaseKind.H2.create());
		DataAccessException failure = catchThrowableOfType(DataAccessException.class,
				() -> template.update("INSERT INTO GOBRIDGE_DEAD_LETTER (ID) VALUES (?)", "a"));
		List<DeadLetterCause> causes = kept(new IllegalStateException("Not stored", failure));
		assertThat(causes).extracting(DeadLetterCause::exceptionClass)
			.containsExactly(IllegalStateException.class.getName(), failure.getClass().getName(),
					failure.getCause().getClass().getName());
		assertThat(causes.get(2).message()).contains("NULL not allowed");
		assertThat(causes.get(2).frames().get(0)).startsWith("org.h2.");
		assertThat(causes).allSatisfy(
				(cause) -> assertThat(cause.frames()).anyMatch((frame) -> frame.contains("(CauseChainTests.java:")));
		assertThat(causes.get(2).frames().size() + causes.get(2).omittedFrames())
			.isEqualTo(failure.getCause().getStackTrace().length);
	}

	@Test
	void theApplicationsLinesAndTheRootSurviveADeepStackAndALongChain() {
		Throwable failure = at(new SQLException("x".repeat(10_000)), deepStack());
		for (int wrapper = 0; wrapper < 2000; wrapper++) {
			failure = at(new IllegalStateException("y".repeat(10_000), failure), frames("org.wrapper.Layer", 40));
		}
		List<DeadLetterCause> causes = kept(failure);
		assertThat(causes).hasSize(6);
		assertThat(causes.get(5).exceptionClass()).isEqualTo(SQLException.class.getName());
		assertThat(causes.get(5).message()).startsWith("xxx").endsWith("x\u2026");
		assertThat(causes.get(5).frames()).containsSubsequence("org.postgresql.core.Query.m0(X.java:1)", REPOSITORY,
				HANDLER);
	}

	@Test
	void theApplicationsLineSurvivesInTheMiddleOfALongChain() {
		Throwable failure = at(new SQLException(), frames("io.netty.Loop", 40));
		for (int wrapper = 0; wrapper < 30; wrapper++) {
			failure = at(new IllegalStateException("", failure),
					(wrapper == 15) ? deepStack() : frames("org.wrapper.Layer", 40));
		}
		assertThat(kept(failure)).flatMap(DeadLetterCause::frames).contains(REPOSITORY, HANDLER);
	}

	@ParameterizedTest
	@ValueSource(strings = { "x", "\0", "ä", "€", "\uD83D\uDE00", "\uD83D", "a\uD83D\uDE00" })
	void anyTextStaysWithinTheBound(String unit) {
		String huge = unit.repeat(100_000);
		Throwable failure = null;
		for (int link = 0; link < 8; link++) {
			String owner = "o" + link;
			failure = at(new IllegalStateException(huge, failure),
					frames(50, (depth) -> new StackTraceElement(owner + depth + ".p." + huge, huge, "X.java", 7)));
		}
		assertThat(kept(failure)).hasSize(6).allSatisfy((cause) -> {
			assertThat(cause.message()).doesNotContain("\0", "?").endsWith("\u2026");
			assertThat(cause.frames().get(0)).startsWith("\u2026").doesNotContain("\0", "?").endsWith("(X.java:7)");
		});
	}

	@Test
	void aCycleIsFollowedOnce() {
		Exception first = new Exception("first");
		first.initCause(new Exception("second", first));
		assertThat(kept(first)).extracting(DeadLetterCause::message).containsExactly("first", "second");
	}

	@Test
	void anExceptionWhoseMethodsFailOrNeverEndIsKeptAsFarAsItCanBeRead() {
		assertThat(kept(new Unreadable()))
			.containsExactly(new DeadLetterCause(Unreadable.class.getName(), null, List.of(), 0, false));
		assertThat(kept(new Endless())).hasSize(6);
	}

	@Test
	void anotherFailureReplacesTheCausesAndOtherChangesKeepThem() {
		DeadLetter letter = DeadLetterFixture.letter(1);
		assertThat(letter.reassign("other", null).corrected(new Correction(new byte[0], false)).causes()).hasSize(1)
			.isEqualTo(letter.causes());
		assertThat(letter.failedAgain(DeadLetterCode.HANDLER_FAILED, new Unreadable(), null, DeadLetterFixture.RECEIVED)
			.causes()).extracting(DeadLetterCause::exceptionClass).containsExactly(Unreadable.class.getName());
		assertThat(letter.failedAgain(DeadLetterCode.REJECTED, null, "no", DeadLetterFixture.RECEIVED).causes())
			.isEmpty();
	}

	@Test
	void aRecordThatIsTooLargeLosesItsCausesBeforeAnythingElse() {
		DeadLetter letter = DeadLetterFixture.letter(1);
		DeadLetter shortened = WriteFailure.of(new StoreException(StoreException.Kind.TOO_LARGE, "x", "y", "z", null))
			.shortened(letter);
		assertThat(shortened).usingRecursiveComparison()
			.isEqualTo(new DeadLetter(letter.metadata(), letter.delivery()));
	}

	/**
	 * Returns the causes that a dead letter keeps of the failure, and checks that they
	 * survive encoding and take at most 4 KiB.
	 */
	private static List<DeadLetterCause> kept(Throwable failure) {
		DeadLetter letter = DeadLetter
			.of(DeadLetterFixture.plain("t", new byte[0]), DeadLetterCode.HANDLER_FAILED, DeadLetterFixture.RECEIVED)
			.exception(failure)
			.build();
		byte[] stored = DeadLetterCodec.encode(letter);
		assertThat(stored.length - DeadLetterCodec.encode(new DeadLetter(letter.metadata(), letter.delivery())).length)
			.isLessThanOrEqualTo(4096);
		assertThat(DeadLetterCodec.decode(letter.id(), stored).causes()).isEqualTo(letter.causes());
		return letter.causes();
	}

	private static List<StackTraceElement> deepStack() {
		return Stream
			.of(frames("org.postgresql.core.Query", 20), frames("com.zaxxer.hikari.Proxy", 3),
					frames("org.hibernate.Action", 60), frames("org.springframework.orm.Jpa", 30),
					List.of(new StackTraceElement("com.example.Rows$$SpringCGLIB$$0", "add", "<generated>", -1),
							new StackTraceElement("com.example.Meters", "save", "Meters.java", 12)),
					frames("org.springframework.aop.Advice", 30),
					List.of(new StackTraceElement("com.example.Readings", "on", "Readings.java", 34)),
					frames("io.gobridge.mqtt.router.Call", 30))
			.flatMap(List::stream)
			.toList();
	}

	private static List<StackTraceElement> frames(String type, int count) {
		return frames(count, (depth) -> new StackTraceElement(type, "m" + depth, "X.java", 1));
	}

	private static List<StackTraceElement> frames(int count, IntFunction<StackTraceElement> frame) {
		return IntStream.range(0, count).mapToObj(frame).toList();
	}

	private static Throwable at(Throwable failure, List<StackTraceElement> stack) {
		failure.setStackTrace(stack.toArray(StackTraceElement[]::new));
		return failure;
	}

	private static final class Unreadable extends Exception {

		@Override
		public String getMessage() {
			return toString();
		}

		@Override
		public synchronized Throwable getCause() {
			throw new IllegalStateException();
		}

		@Override
		public StackTraceElement[] getStackTrace() {
			throw new NoClassDefFoundError();
		}

	}

	private static final class Endless extends Exception {

		Endless() {
			super(null, null, false, false);
		}

		@Override
		public synchronized Throwable getCause() {
			return new Endless();
		}

	}

}
