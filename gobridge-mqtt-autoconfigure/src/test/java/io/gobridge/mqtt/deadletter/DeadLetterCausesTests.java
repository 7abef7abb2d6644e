package io.gobridge.mqtt.deadletter;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.CALLS_REAL_METHODS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

/**
 * Tests, on every store, how dead letters are summarized and selected by cause, and how a
 * failed redrive is recorded.
 */
@Tag("slow")
@Timeout(300)
class DeadLetterCausesTests {

	private static final Instant FAILED = Instant.parse("2020-05-01T10:00:00Z");

	private static final String NPE = NullPointerException.class.getName();

	private final SteppedClock clock = new SteppedClock();

	@TempDir
	private Path directory;

	private EmbeddedStore embedded;

	private DeadLetterStore store;

	private volatile Supplier<CompletableFuture<Void>> handler = () -> CompletableFuture
		.failedFuture(new ArithmeticException("still \0 broken"));

	@AfterEach
	void close() {
		if (this.embedded != null) {
			this.embedded.close();
		}
	}

	@Test
	void theEmbeddedStoreGroupsByCauseAndRecordsFailedRedrives() {
		checkGroups(openEmbedded());
		checkRedrives(this::openEmbedded);
	}

	@ParameterizedTest
	@EnumSource
	void aDatabaseGroupsByCauseAndRecordsFailedRedrives(DatabaseKind kind) {
		DataSource database = kind.create();
		DeadLetterStore other = open(database, "other");
		this.store = other;
		write(0, "a", DeadLetterCode.HANDLER_FAILED, new NullPointerException());
		checkGroups(open(database, "ours"));
		checkRedrives(() -> open(database, "ours"));
		assertThat(other.count()).isOne();
		checkTopicFilters();

		write(0, "a", DeadLetterCode.REJECTED, null);
		new JdbcTemplate(database)
			.update("UPDATE GOBRIDGE_DEAD_LETTER SET ERROR_CODE = 'LATER' WHERE ERROR_CODE = 'REJECTED'");
		assertThat(letters().count(DeadLetterQuery.of(DeadLetterFilter.ALL.withCode(DeadLetterCode.UNKNOWN)))).isOne();
	}

	@Test
	void aStoreThatKnowsNoFilterLosesOnlyTheGroupThatIsDeleted() {
		checkGroups(new MinimalStore(openEmbedded()));
	}

	@Test
	void aBeanThatKnowsOnlyFiltersSummarizesAndRefusesToDeleteByCause() {
		this.store = openEmbedded();
		writeCauses();
		MqttDeadLetters real = letters();
		MqttDeadLetters custom = mock(MqttDeadLetters.class, CALLS_REAL_METHODS);
		given(custom.list(any(), any(), anyInt()))
			.willAnswer((call) -> real.list(call.getArgument(0), call.getArgument(1), call.getArgument(2)));
		DeadLetterQuery bugs = DeadLetterQuery.ALL.withExceptionClass(NPE);
		assertThat(custom.summary(DeadLetterQuery.ALL)).isEqualTo(real.summary(DeadLetterQuery.ALL));
		assertThat(custom.count(bugs)).isEqualTo(106);
		assertThat(custom.search(bugs, null, 103)).hasSize(103).isEqualTo(real.search(bugs, null, 103));
		assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(() -> custom.deleteMatching(bugs, 1))
			.withMessageContaining("exceptionClass");
		verify(custom, never()).deleteAll(any(), anyInt());
	}

	private void checkTopicFilters() {
		List<String> topics = List.of("a", "A", "a ", "a/", "/a", "/", "a/b", "a//b", "a/b/c", "a/x/b/c", "ab/c",
				"a%/c", "a_/c", "a!/c", "a\\/c", "$SYS/a", "ä/\uD83D\uDE00", "a/x/y/b", "a/b/b/b", "a/x/b ", "a/x/bc",
				"//b", "$SYS/a/b", "a" + "/x".repeat(20_000) + "/b");
		// The empty topic stands for the dead letter of a malformed packet, which no
		// filter may match.
		Stream.concat(topics.stream(), Stream.of(""))
			.forEach((topic) -> this.store.write(TestDeadLetters.of("topics", "a", topic, 0)).join());
		List<String> wildcards = List.of("#", "+", "+/+", "+/#", "/#", "a/#", "a/+", "a/+/c", "a/+/b/#", "+/b/#",
				"a%/#", "a_/+", "$SYS/#", "$share/g/a/+", "$share/g/#", "$share/g/$SYS/+/#", "+/+/#", "+/+/b/#",
				"+/a/#", "/+/#", "a%/+/#", "ä/+/#");
		for (String filter : Stream.concat(topics.stream().filter((topic) -> topic.length() < 100), wildcards.stream())
			.toList()) {
			List<String> expected = topics.stream().filter(TopicFilter.of(filter)::matches).toList();
			DeadLetterQuery query = DeadLetterQuery
				.of(DeadLetterFilter.ALL.withSession("topics").withTopicFilter(filter));
			assertThat(letters().count(query)).as(filter).isEqualTo(expected.size());
			assertThat(this.store.list(query.filter(), null, 100)).as("the rows read for " + filter)
				.hasSameSizeAs(expected);
			assertThat(letters().search(query, null, 100)).as(filter)
				.extracting(DeadLetterMetadata::topic)
				.containsExactlyInAnyOrderElementsOf(expected);
		}
	}

	private void writeCauses() {
		for (int second = 0; second < 105; second++) {
			write(second, "a", DeadLetterCode.HANDLER_FAILED, new NullPointerException());
		}
		for (int second = 200; second < 203; second++) {
			write(second, "a", DeadLetterCode.HANDLER_FAILED, new IllegalStateException());
		}
		write(300, "a", DeadLetterCode.HANDLER_FAILED, null);
		write(301, "a", DeadLetterCode.HANDLER_FAILED, null);
		write(400, null, DeadLetterCode.HANDLER_FAILED, new NullPointerException());
		write(401, null, DeadLetterCode.HANDLER_FAILED, null);
	}

	/**
	 * Writes dead letters, checks their summary, and deletes them group by group, which
	 * leaves the store empty.
	 */
	private void checkGroups(DeadLetterStore store) {
		this.store = store;
		writeCauses();
		MqttDeadLetters letters = letters();
		List<DeadLetterGroup> groups = letters.summary(DeadLetterQuery.ALL);
		assertThat(groups).extracting(DeadLetterGroup::route, DeadLetterGroup::exceptionClass, DeadLetterGroup::count)
			.containsExactly(tuple("a", NPE, 105L), tuple("a", IllegalStateException.class.getName(), 3L),
					tuple("a", null, 2L), tuple(null, NPE, 1L), tuple(null, null, 1L));
		assertThat(groups.get(0).first()).isEqualTo(FAILED);
		assertThat(groups.get(0).last()).isEqualTo(FAILED.plusSeconds(104));
		assertThat(letters.count(DeadLetterFilter.ALL.withTopicFilter("t/0/#").withExceptionClass(NPE))).isEqualTo(54);
		DeadLetterFilter window = DeadLetterFilter.ALL.withFrom(FAILED.plusNanos(1)).withUntil(FAILED.plusSeconds(3));
		assertThat(letters.count(DeadLetterQuery.of(window))).isEqualTo(2);
		for (String unknown : List.of(NPE + " ", NPE.toUpperCase(), "\0", "")) {
			assertThat(letters.count(DeadLetterQuery.ALL.withExceptionClass(unknown))).isZero();
		}
		// Delete the groups without a route or exception first: if null acted as a
		// wildcard, this would delete the other groups too.
		for (int index = groups.size() - 1; index >= 0; index--) {
			DeadLetterGroup group = groups.get(index);
			DeadLetterQuery query = DeadLetterQuery.ALL.withGroup(group);
			assertThat(letters.search(query, null, 200)).hasSize((int) group.count());
			assertThat(letters.deleteMatching(query, 10_000).join().succeeded()).isEqualTo(group.count());
			assertThat(letters.summary(DeadLetterQuery.ALL)).isEqualTo(groups.subList(0, index));
		}
	}

	private void checkRedrives(Supplier<DeadLetterStore> reopen) {
		DeadLetter first = write(0, "a", DeadLetterCode.HANDLER_FAILED, new NullPointerException("first"));
		DeadLetter second = write(1, "a", DeadLetterCode.HANDLER_FAILED, new NullPointerException("second"));
		write(2, "b", DeadLetterCode.HANDLER_FAILED, new NullPointerException("never redriven"));
		letters().redriveAll(DeadLetterFilter.ALL.withRoute("a"), 1000).join();
		FailedRedrive bulk = new FailedRedrive(this.clock.now(), "The handler failed",
				ArithmeticException.class.getName(), "still \uFFFD broken", false);
		this.clock.advance(Duration.ofSeconds(1));
		this.handler = () -> CompletableFuture
			.failedFuture(new RedriveException(RedriveException.Reason.STOPPED, "Stopped"));
		letters().redriveCorrected(first.id(), new byte[9], null).join();
		FailedRedrive single = new FailedRedrive(this.clock.now(), "Stopped (with a corrected payload)", null, null,
				false);

		this.store = reopen.get();
		MqttDeadLetters letters = letters();
		assertThat(letters.lastRedrives(List.of(first.id(), second.id(), "ü")))
			.isEqualTo(Map.of(first.id(), single, second.id(), bulk));
		assertThat(letters.find(first.id()).orElseThrow().metadata()).isEqualTo(first.metadata());
		assertThat(letters.find(first.id()).orElseThrow().causes()).isEqualTo(first.causes());
		assertThat(letters.find(first.id()).orElseThrow().delivery().payload()).containsExactly(1);
		for (DeadLetterFilter filter : List.of(DeadLetterFilter.ALL, DeadLetterFilter.ALL.withTopicFilter("t/#"))) {
			assertThat(letters.summary(DeadLetterQuery.of(filter))).extracting(DeadLetterGroup::lastRedrive)
				.containsExactly(single, null);
		}

		CompletableFuture<Void> handling = new CompletableFuture<>();
		this.handler = () -> handling;
		CompletableFuture<DeadLetterRun> run = letters.redriveAll(DeadLetterFilter.ALL.withTopicFilter("t/1/#"), 1000);
		assertThat(letters.progress().orElseThrow().total()).isOne();
		await().until(() -> handling.getNumberOfDependents() > 0);
		letters.delete(second.id());
		handling.completeExceptionally(new IllegalStateException());
		assertThat(run.join().failed()).isOne();
		assertThat(letters.find(second.id())).as("deleted during its redrive").isEmpty();
		assertThat(letters.count()).isEqualTo(2);
	}

	private DeadLetter write(int second, String route, DeadLetterCode code, Exception exception) {
		DeadLetter.Builder builder = DeadLetter
			.of(DeadLetterFixture.plain("t/" + second % 2 + "/x", new byte[] { 1 }), code, FAILED.plusSeconds(second))
			.route(route);
		DeadLetter letter = ((exception != null) ? builder.exception(exception) : builder).build();
		this.store.write(letter).join();
		return letter;
	}

	private MqttDeadLetters letters() {
		return FixedSessions.deadLetters(List.of(this.store), Map.of("default", (letter) -> this.handler.get()),
				(filter) -> TopicFilter.of(filter)::matches, new SimpleAsyncTaskExecutor(), this.clock::now,
				System::nanoTime);
	}

	private DeadLetterStore openEmbedded() {
		close();
		this.embedded = new EmbeddedStore(this.directory);
		return new EmbeddedDeadLetterStore(this.embedded, 1000, "gobridge.mqtt.");
	}

	private static DeadLetterStore open(DataSource database, String application) {
		return new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), System::nanoTime, application, true);
	}

	/**
	 * A custom store that implements only the abstract methods of
	 * {@link DeadLetterStore}.
	 */
	private record MinimalStore(DeadLetterStore store) implements DeadLetterStore {

		@Override
		public CompletableFuture<Void> write(DeadLetter deadLetter) {
			return this.store.write(deadLetter);
		}

		@Override
		public List<DeadLetterMetadata> list(String after, int limit) {
			return this.store.list(after, limit);
		}

		@Override
		public Optional<DeadLetter> find(String id) {
			return this.store.find(id);
		}

		@Override
		public boolean delete(String id) {
			return this.store.delete(id);
		}

		@Override
		public long count() {
			return this.store.count();
		}

	}

}
