package io.gobridge.mqtt.outbox;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.outbox.OutboxStatistics.Outcome;
import io.gobridge.mqtt.outbox.SimulatedSender.Attempt;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests each store against a broker that refuses the topics which begin with "down".
 */
class RefusedTopicsTests {

	abstract static class Cases {

		final SteppedClock clock = new SteppedClock();

		final SteppedLoop loop = new SteppedLoop(this.clock);

		Outbox store;

		SimulatedSender sender;

		int refusal = 0x83;

		private Long expiry;

		private int payloadSize = Integer.BYTES;

		private int stored;

		abstract Outbox open();

		void inOneCommit(Runnable writes) {
			writes.run();
		}

		@BeforeEach
		void start() {
			this.store = open();
			this.sender = sender(this.store);
		}

		SimulatedSender sender(Outbox outbox) {
			SimulatedSender created = new SimulatedSender(outbox, this.clock, this.loop);
			created.reasonCode = (publish) -> publish.topic().startsWith("down") ? this.refusal : 0;
			return created;
		}

		CompletableFuture<Void> write(String topic) {
			int number = this.stored++;
			byte[] payload = ByteBuffer.allocate(this.payloadSize).putInt(number).array();
			return this.store.store(new OutboxRecord("m-" + number, this.clock.now(), new OutboundPublish(topic,
					payload, 1, false, false, this.expiry, null, null, null, UserProperties.empty())));
		}

		void store(int count, IntFunction<String> topic) {
			List<CompletableFuture<Void>> writes = new ArrayList<>();
			inOneCommit(() -> IntStream.range(0, count).mapToObj(topic).map(this::write).forEach(writes::add));
			writes.forEach(CompletableFuture::join);
		}

		void store(int count, String topic) {
			store(count, (index) -> topic);
		}

		void advance(int seconds) {
			this.loop.advance(Duration.ofSeconds(seconds));
		}

		void recover() {
			this.refusal = 0;
			advance(35);
			assertThat(this.store.size().join().records()).isZero();
			assertThat(this.sender.problems()).isEmpty();
		}

		@ParameterizedTest
		@ValueSource(ints = { 0x80, 0x83 })
		void refusedTopicWaitsInOrderWhileOthersContinue(int reasonCode) {
			this.refusal = reasonCode;
			store(300, (index) -> (index % 2 == 0) ? "down" : "up");
			this.sender.connect();
			assertThat(this.sender.accepted("up")).hasSize(150).isSorted();
			advance(80);
			assertThat(this.sender.secondsOfAttempts(0)).containsExactly(0, 1, 3, 7, 15, 31, 61);
			assertThat(this.sender.secondsOfAttempts(SimulatedSender.RECEIVE_MAXIMUM)).isEmpty();
			assertThat(this.sender.problems()).extracting(Degradation::reason)
				.containsExactly(Degradation.Reason.PUBLISH_STALLED);
			recover();
			assertThat(this.sender.accepted("down")).hasSize(150).isSorted();
			this.sender.scans = 0;
			store(1, "down");
			advance(2);
			assertThat(this.sender.accepted("down")).hasSize(151);
			assertThat(this.sender.scans).isZero();
		}

		@Test
		void fiveAttemptsApplyAfterFiveMinutesUntilTheNextSuccess() {
			store(1, "down");
			this.sender.connect();
			store(1, "down");
			advance(299);
			assertThat(this.sender.deadLetters).isEmpty();
			advance(21);
			assertThat(this.sender.deadLetters).containsExactly(0, 1);
			assertThat(this.sender.secondsOfAttempts(1)).hasSize(5);
			assertThat(this.sender.problems()).isEmpty();
			store(1, "down");
			advance(20);
			assertThat(this.sender.secondsOfAttempts(2)).hasSize(5);
			store(1, "down");
			recover();
			this.refusal = 0x83;
			store(1, "down");
			advance(299);
			assertThat(this.sender.deadLetters).containsExactly(0, 1, 2);
		}

		@Test
		void messageThatIsAlwaysRefusedFreesItsTopicAsADeadLetter() {
			this.sender.reasonCode = (publish) -> (SimulatedSender.number(publish) == 0) ? 0x80 : 0;
			store(150, "topic");
			this.sender.connect();
			advance(305);
			assertThat(this.sender.deadLetters).containsExactly(0);
			assertThat(this.sender.accepted("topic")).hasSize(149).isSorted();
		}

		@Test
		void quotaRefusalOfARetryPausesAllTopics() {
			store(2, "down");
			this.sender.connect();
			this.refusal = 0x97;
			advance(8);
			assertThat(this.sender.secondsOfAttempts(0)).containsExactly(0, 1, 2, 4, 8);
			store(1, "up");
			advance(7);
			assertThat(this.sender.accepted("up")).isEmpty();
			recover();
			assertThat(this.sender.accepted("down")).containsExactly(0, 1);
		}

		@Test
		void finalRefusalOfARetryEndsTheWaitOfItsTopic() {
			store(50, "down");
			this.sender.connect();
			this.refusal = 0x87;
			advance(2);
			assertThat(this.sender.deadLetters).hasSize(50);
			assertThat(this.sender.problems()).isEmpty();
		}

		@Test
		void reconnectsKeepTheDelaysAndTheGracePeriod() {
			store(3, "down");
			this.sender.connect();
			for (int minute = 0; minute < 5; minute++) {
				advance(40);
				this.sender.disconnect();
				advance(20);
				this.sender.connect();
			}
			assertThat(this.sender.deadLetters).isEmpty();
			assertThat(this.sender.secondsOfAttempts(0)).hasSize(14);
			advance(2);
			recover();
			assertThat(this.sender.deadLetters).containsExactly(0);
			assertThat(this.sender.accepted("down")).containsExactly(1, 2);
		}

		@Test
		void retryThatLosesItsConnectionIsSentAgain() {
			store(3, "down");
			this.sender.connect();
			this.sender.roundTrip = Duration.ofMillis(100);
			advance(1);
			assertThat(this.sender.secondsOfAttempts(0)).hasSize(2);
			this.sender.disconnect();
			advance(20);
			this.sender.connect();
			recover();
			assertThat(this.sender.accepted("down")).containsExactly(0, 1, 2);
		}

		@Test
		void expiredBacklogLeavesAtOnceAndTheTopicStaysBlocked() {
			this.expiry = 5L;
			store(1500, "down");
			this.expiry = null;
			store(2, "down");
			this.sender.connect();
			advance(9);
			assertThat(this.sender.outbox.count(Outcome.EXPIRED)).isEqualTo(1500);
			assertThat(this.sender.secondsOfAttempts(1500)).isNotEmpty();
			assertThat(this.sender.secondsOfAttempts(1501)).isEmpty();
			recover();
			assertThat(this.sender.accepted("down")).containsExactly(1500, 1501);
		}

		@Test
		void slowScansTakeAFifthOfTheTime() {
			this.sender.scanTime = Duration.ofSeconds(1);
			store(1, "down");
			this.sender.connect();
			advance(49);
			assertThat(this.sender.scans).isEqualTo(10);
		}

		@Test
		@Tag("slow")
		void messagesBeyondAFullPageKeepTheirPlace() {
			this.payloadSize = Outbox.PAGE_BYTES / 4;
			store(24, (index) -> (index % 2 == 0) ? "down/" + index : "up");
			this.sender.connect();
			advance(5);
			assertThat(this.sender.accepted("up")).hasSize(12).isSorted();
			assertThat(this.sender.attempts).hasSize(12 + 12 * 3);
			recover();
		}

		@Test
		@Tag("slow")
		void largeBacklogStaysInTheStoreAndIsNotScannedForEachPage() {
			store(20_000, "down");
			store(20_000, "up");
			this.sender.connect();
			assertThat(this.sender.accepted("up")).hasSize(20_000).isSorted();
			assertThat(this.sender.scans).isLessThan(5);
			advance(4);
			assertThat(this.sender.payloadsRead).isLessThan(23_000);
			recover();
			assertThat(this.sender.accepted("down")).hasSize(20_000).isSorted();
		}

		@Test
		@Tag("slow")
		@ExtendWith(OutputCaptureExtension.class)
		void thousandsOfRefusedTopicsShareTheirScansAndOneWarning(CapturedOutput output) {
			store(9000, (index) -> "down/" + index % 3000);
			store(1, "up");
			this.sender.connect();
			assertThat(this.sender.accepted("up")).hasSize(1);
			this.sender.attempts.clear();
			advance(5);
			assertThat(this.sender.attempts).hasSize(2 * 3000);
			recover();
			assertThat(this.sender.scans).isLessThan(25);
			assertThat(this.sender.attempts.stream()
				.filter((attempt) -> attempt.reasonCode() == 0 && attempt.topic().startsWith("down"))
				.collect(Collectors.groupingBy(Attempt::topic,
						Collectors.mapping(Attempt::number, Collectors.toList()))))
				.hasSize(3000)
				.allSatisfy((topic, numbers) -> assertThat(numbers).hasSize(3).isSorted());
			assertThat(output.getAll()).containsOnlyOnce("down/");
		}

		@Test
		@Tag("slow")
		void retriesThatFillASlowLinkDoNotStarveOtherTopics() {
			store(4000, (index) -> "down/" + index);
			this.sender.connect();
			this.sender.roundTrip = Duration.ofSeconds(1);
			advance(2);
			store(10, "up");
			advance(15);
			assertThat(this.sender.accepted("up")).hasSize(10).isSorted();
		}

	}

	abstract static class DatabaseCases extends Cases {

		private final HikariDataSource pool = new HikariDataSource();

		private final DatabaseKind kind;

		DatabaseCases(DatabaseKind kind) {
			this.kind = kind;
		}

		@Override
		Outbox open() {
			if (this.pool.getDataSource() == null) {
				this.pool.setDataSource(this.kind.create());
			}
			return new JdbcOutbox(new JdbcStore(this.pool, new SimpleAsyncTaskExecutor()), "app", 100_000,
					"gobridge.mqtt.", this.clock);
		}

		@Override
		void inOneCommit(Runnable writes) {
			new TransactionTemplate(new JdbcTransactionManager(this.pool))
				.executeWithoutResult((status) -> writes.run());
		}

		@AfterEach
		void close() {
			this.pool.close();
		}

		@Test
		void lateCommitsBelowABlockedBacklogAreNeitherSkippedNorOvertaken() {
			inOneCommit(() -> {
				write("up");
				write("down");
				CompletableFuture.runAsync(() -> store(2, "down")).join();
				this.sender.connect();
				advance(20);
			});
			store(1, "up");
			store(1, "down");
			advance(2);
			assertThat(this.sender.accepted("up")).containsExactly(0, 4);
			recover();
			assertThat(this.sender.accepted("down")).containsExactly(2, 1, 3, 5);
		}

		@Test
		void nextSenderKeepsTheOrderAndTheFormerOneIsHealthy() {
			store(150, "down");
			this.sender.connect();
			SimulatedSender next = sender(open());
			next.connect();
			advance(20);
			this.sender.disconnect();
			advance(40);
			this.sender.connect();
			assertThat(this.sender.problems()).isEmpty();
			recover();
			assertThat(next.accepted("down")).hasSize(150).isSorted();
		}

		@Test
		void successOfAnotherSenderBeginsANewGracePeriod() {
			store(1, "down");
			this.sender.connect();
			advance(5);
			this.sender.disconnect();
			this.refusal = 0;
			SimulatedSender other = sender(open());
			other.connect();
			advance(300);
			other.outbox.stop();
			this.refusal = 0x83;
			store(1, "down");
			this.sender.connect();
			advance(40);
			recover();
			assertThat(this.sender.accepted("down")).containsExactly(1);
		}

	}

	@Nested
	class Embedded extends Cases {

		@TempDir
		private Path directory;

		private EmbeddedStore file;

		@Override
		Outbox open() {
			this.file = new EmbeddedStore(this.directory);
			return new EmbeddedOutbox(this.file, "app", 100_000, "gobridge.mqtt.", new EmbeddedOutbox.Place());
		}

		@AfterEach
		void close() {
			this.file.close();
		}

	}

	@Nested
	@Tag("slow")
	class OnPostgreSql extends DatabaseCases {

		OnPostgreSql() {
			super(DatabaseKind.POSTGRESQL);
		}

	}

	@Nested
	@Tag("slow")
	class OnMariaDb extends DatabaseCases {

		OnMariaDb() {
			super(DatabaseKind.MARIADB);
		}

	}

}
