package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.MqttBatchException;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which messages routes get again after a crash. A test imitates a crash by copying
 * the inbox's directory before the next checkpoint, and starts the next router on the
 * copy. A "suspect" is a message that was in a handler at a crash.
 */
@ExtendWith(OutputCaptureExtension.class)
class InboxCrashTests {

	@TempDir
	Path root;

	private final List<Process> processes = new ArrayList<>();

	/** The files as the last crash left them. */
	private Path remains;

	@AfterEach
	void stop() {
		this.processes.forEach(Process::stop);
	}

	@Test
	void crashRepeatsOnlyTheMessageInTheHandler(CapturedOutput output) {
		start(Process::single).receive("1", "2", "fatal", "4");
		assertThat(start(Process::single).handled).startsWith("fatal", "4").doesNotContain("1", "2");
		assertThat(output).contains("1 message was in a handler", "a/fatal in route 'r'");
	}

	@Test
	void crashAfterTheLastMessageRepeatsAndNamesNothing(CapturedOutput output) {
		for (Function<Process, MqttRouteDefinitionBuilder> route : List
			.<Function<Process, MqttRouteDefinitionBuilder>>of(Process::single, Process::batch)) {
			start(route).receive("1", "2", "3", "4").crash();
			assertThat(start(route).handled).isEmpty();
		}
		assertThat(output).doesNotContain("in a handler");
	}

	@Test
	void crashAfterAFailureInABatchDoesNotRepeatTheMessagesBeforeIt() {
		start((process) -> process.batch().batchHandler(String.class, (texts, deliveries) -> {
			if (texts.contains("3")) {
				throw new MqttBatchException(2, new IllegalStateException("bad"));
			}
		}).failureHandler((failure) -> {
			// Crash at the point where the route would begin to wait for a retry.
			process.crash();
			return MqttFailureDecision.DROP;
		})).receive("1", "2", "3", "4");
		assertThat(start(Process::single).handled).containsExactly("3", "4");
	}

	@Test
	void futureThatCompletesLaterIsRecordedAtOnce(CapturedOutput output) {
		List<CompletableFuture<Void>> futures = new ArrayList<>();
		Process first = start((process) -> route().asyncHandler((delivery, acknowledgment) -> {
			futures.add(new CompletableFuture<>());
			return futures.get(futures.size() - 1);
		})).receive("1", "2", "3");
		futures.get(1).complete(null);
		first.run().crash();
		assertThat(start(Process::single).handled).containsExactly("1", "3");
		assertThat(output).doesNotContain("in a handler");
	}

	@Test
	void messageThatCrashesTwiceAloneBecomesADeadLetter() {
		start(Process::single).receive("1", "fatal", "3");
		assertThat(start(Process::single).handled).startsWith("fatal");
		assertThat(start(Process::single).handled).startsWith("fatal");
		Process last = start(Process::single);
		assertThat(last.handled).containsExactly("3");
		assertThat(last.letters.records).singleElement().satisfies((letter) -> {
			assertThat(letter.metadata().code()).isEqualTo(DeadLetterCode.PROCESS_CRASHED);
			assertThat(letter.metadata().topic()).isEqualTo("a/fatal");
		});
	}

	@Test
	void batchThatCrashesIsHandledSinglyAndOnlyItsCauseIsGivenUp(CapturedOutput output) {
		start(Process::batch).receive("1", "2", "fatal", "4", "5", "6", "7", "8");
		assertThat(start(Process::batch).handled).startsWith("1", "2", "fatal");
		assertThat(output).contains("4 messages were in a handler");
		assertThat(start(Process::batch).handled).startsWith("fatal");
		Process last = start(Process::batch);
		assertThat(last.handled).containsExactly("4", "5+6+7", "8");
		assertThat(last.letters.records).hasSize(1);
	}

	@Test
	void suspectDoesNotWaitForTheSettlementOfAnother() {
		start(Process::batch).receive("1", "2", "3", "fatal");
		List<String> calls = new ArrayList<>();
		Process next = start((process) -> route().ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> calls.add(text(delivery))));
		assertThat(calls).containsExactly("1", "2", "3", "fatal");
		// The handler has returned for all four messages, so the next two crashes must
		// not count against them.
		next.crash();
		start((process) -> route().autoStartup(false).handler((delivery) -> calls.clear())).crash();
		assertThat(start(Process::single).handled).startsWith("1", "2", "3", "fatal");
	}

	@Test
	void stepOfTheClockExpiresNothingAndTimeStillDoes() {
		Process process = start(Process::single);
		process.store(Duration.ofHours(1), "hour");
		process.store(Duration.ofSeconds(10), "seconds");
		process.clock.setWrong(Duration.ofDays(1));
		process.store(Duration.ofSeconds(10), "later");
		process.loop.advance(Duration.ofSeconds(11));
		process.run();
		assertThat(process.handled).containsExactly("hour");
		assertThat(process.routes.get(0).expired()).isEqualTo(2);
	}

	@Test
	void inboxOfFormatTwoOpensWithItsJournalAndHistory() throws IOException {
		Path directory = this.root.resolve("fixture");
		FileSystemUtils.copyRecursively(Path.of("src/test/resources/released-data/inbox-2"), directory);
		Process process = new Process(directory);
		this.processes.add(process);
		process.route(process.single().build());
		for (String id : List.of("peer", "renamed")) {
			process.route(MqttRouteDefinition.builder(id)
				.topic("b/#")
				.handler((delivery) -> process.handled.add(id + ":" + text(delivery)))
				.build());
		}
		process.wanted();
		process.run().loop.advance(RouterFixture.GRACE);
		process.run();
		assertThat(process.handled).containsExactly("3", "renamed:4");
		assertThat(process.letters.records).singleElement()
			.extracting((letter) -> letter.metadata().topic(), (letter) -> letter.metadata().code())
			.containsExactly("a/fatal", DeadLetterCode.PROCESS_CRASHED);
	}

	private Process start(Function<Process, MqttRouteDefinitionBuilder> route) {
		Process process = new Process(
				(this.remains != null) ? this.remains : this.root.resolve("new-" + this.processes.size()));
		this.remains = null;
		this.processes.add(process);
		process.route(route.apply(process).build());
		process.wanted();
		return process.finish();
	}

	private static MqttRouteDefinitionBuilder route() {
		return MqttRouteDefinition.builder("r").topic("a/#");
	}

	private static String text(MqttDelivery delivery) {
		return new String(delivery.payload(), StandardCharsets.UTF_8);
	}

	/**
	 * A router that stands for one run of the application. It keeps running after its
	 * simulated crash, but the next run sees only the files as they were at the crash.
	 */
	private final class Process extends RouterFixture {

		final HeldDeadLetters letters = new HeldDeadLetters();

		private final Path directory;

		private final InboundFlow.OfEpoch epoch;

		private int packets;

		Process(Path directory) {
			this.directory = directory;
			this.deadLetters = this.letters;
			this.inbox = new RouterSettings.Inbox(true, 1 << 20, false);
			this.router = router(AckOrder.RECEIVED, 16);
			this.router.start(directory, this.loop);
			this.epoch = open(1, true);
		}

		MqttRouteDefinitionBuilder single() {
			return InboxCrashTests.route().handler((delivery) -> handle(text(delivery)));
		}

		MqttRouteDefinitionBuilder batch() {
			return InboxCrashTests.route()
				.batchSize(4)
				.batchTimeout(Duration.ofMillis(10))
				.batchHandler(String.class, (texts, deliveries) -> handle(String.join("+", texts)));
		}

		private void handle(String text) {
			this.handled.add(text);
			if (text.contains("fatal")) {
				crash();
			}
		}

		Process receive(String... texts) {
			store(null, texts);
			return run();
		}

		/** Stores the messages in the inbox, without running a handler yet. */
		void store(Duration expiry, String... texts) {
			for (String text : texts) {
				this.epoch.accept(
						new StoredDelivery("a/" + text, text.getBytes(StandardCharsets.UTF_8), 1, false, false, null,
								null, null, expiry, false, UserProperties.empty(), List.of(), "test", this.clock.now()),
						++this.packets, NONE);
			}
			this.loop.runReady();
		}

		Process run() {
			for (this.loop.runReady(); !this.lanes.isEmpty(); this.loop.runReady()) {
				runLanes();
			}
			return this;
		}

		/**
		 * Runs all handlers, and lets the batch timeout pass so that a partial batch is
		 * handled too.
		 */
		Process finish() {
			run();
			this.loop.advance(Duration.ofMillis(20));
			return run();
		}

		void crash() {
			try {
				InboxCrashTests.this.remains = Files.createTempDirectory(InboxCrashTests.this.root, "crash");
				FileSystemUtils.copyRecursively(this.directory, InboxCrashTests.this.remains);
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

		void stop() {
			this.router.stop();
			this.router.closeInbox();
			this.loop.runReady();
		}

	}

}
