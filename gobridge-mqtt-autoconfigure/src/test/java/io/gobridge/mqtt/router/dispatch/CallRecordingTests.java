package io.gobridge.mqtt.router.dispatch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.failure.HeldDeadLetters;
import io.gobridge.mqtt.router.inbound.ConfiguredRouterFixture;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RouterSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which messages the inbox's journal repeats or blames after a crash around an
 * interceptor, a retry during an outage, or a redrive. A test imitates a crash by copying
 * the inbox, and starts the next router on the copy.
 */
class CallRecordingTests {

	@TempDir
	Path root;

	private final List<Process> processes = new ArrayList<>();

	private @Nullable Path remains;

	/** The step, such as "handle a2", at which every process crashes. */
	private String fatal = "";

	private boolean batch;

	@AfterEach
	void stop() {
		this.processes.forEach(Process::stop);
	}

	@ParameterizedTest
	@ValueSource(strings = { "accepts a2", "group a2", "handle a2" })
	void aMessageThatCrashesAnInterceptedBatchRouteBecomesADeadLetter(String step) {
		this.batch = true;
		this.fatal = step;
		start().receive("a1", "a2", "a3");
		start();
		start();
		Process last = start();
		assertThat(this.remains).as("another crash").isNull();
		assertThat(last.letters.records).singleElement()
			.satisfies((letter) -> assertThat(letter.metadata().code()).isEqualTo(DeadLetterCode.PROCESS_CRASHED));
		assertThat(String.join(" ", last.handled)).contains("a3").doesNotContain("a2");
	}

	@Test
	void aCrashAfterAProbeHasSucceededRepeatsNothing() {
		Process first = start();
		first.down = true;
		first.receive("a1");
		assertThat(first.handled).containsExactly("a1", "a1");
		first.crash();
		assertThat(start().handled).isEmpty();
	}

	@Test
	void aRedriveThatCrashesRepeatsNoMessageBeforeIt() {
		this.fatal = "handle a2";
		Process first = start();
		first.store("a1");
		first.redriveOnRoutes("id", RouterFixture.delivered("a/a", "a2", 1), "r");
		first.run();
		assertThat(first.handled).containsExactly("a1", "a2");
		assertThat(start().handled).isEmpty();
	}

	@Test
	void aCrashOfAPausedRouteRepeatsNoHandledMessage() {
		Process first = start();
		first.afterHandling = () -> first.pauseRoute(first.registration());
		first.receive("a1", "a2");
		assertThat(first.handled).containsExactly("a1");
		first.crash();
		assertThat(start().handled).containsExactly("a2");
	}

	private Process start() {
		Process process = new Process((this.remains != null) ? this.remains : this.root.resolve("new"));
		this.remains = null;
		this.processes.add(process);
		process.route(this.batch ? process.batches(3, (texts) -> {
			texts.forEach((text) -> process.step("handle " + text));
			return null;
		}).batchTimeout(Duration.ofMillis(10)).build()
				: MqttRouteDefinition.builder("r")
					.topic("a/#")
					.onOutage(OnOutage.WAIT)
					.handler(process::handle)
					.build());
		process.wanted();
		process.run();
		process.loop.advance(Duration.ofMillis(20));
		process.run();
		return process;
	}

	/**
	 * A router that stands for one run of the application. It keeps running after its
	 * simulated crash, but the next run sees only the files as they were at the crash.
	 */
	private final class Process extends ConfiguredRouterFixture implements MqttHandlerInterceptor {

		private final HeldDeadLetters letters = new HeldDeadLetters();

		private final Path directory;

		private boolean down;

		private Runnable afterHandling = () -> {
		};

		Process(Path directory) {
			this.directory = directory;
			this.deadLetters = this.letters;
			this.inbox = new RouterSettings.Inbox(true, 1 << 20, false);
			this.router = router(AckOrder.RECEIVED, 16);
			this.router.start(directory, this.loop);
			accept();
		}

		@Override
		public RouteConfiguration configuration() {
			return new RouteConfiguration() {

				@Override
				public List<MqttHandlerInterceptor> interceptors() {
					return List.of(Process.this);
				}

			};
		}

		@Override
		public boolean accepts(String route, MqttDelivery delivery) {
			step("accepts " + text(delivery));
			return true;
		}

		@Override
		public @Nullable String group(String route, MqttDelivery delivery) {
			step("group " + text(delivery));
			return null;
		}

		void handle(MqttDelivery delivery) throws ConnectException {
			this.handled.add(text(delivery));
			step("handle " + text(delivery));
			if (this.down) {
				this.down = false;
				throw new ConnectException();
			}
			this.afterHandling.run();
		}

		void step(String step) {
			if (step.equals(CallRecordingTests.this.fatal)) {
				crash();
			}
		}

		/**
		 * Stores the messages in the inbox and queues them for the route, without running
		 * its handler yet.
		 */
		void store(String... texts) {
			accept(texts);
			this.loop.runReady();
		}

		void receive(String... texts) {
			store(texts);
			run();
		}

		void run() {
			for (this.loop.runReady(); !this.lanes.isEmpty(); this.loop.runReady()) {
				runLanes();
			}
		}

		void crash() {
			try {
				Path copy = Files.createTempDirectory(CallRecordingTests.this.root, "crash");
				FileSystemUtils.copyRecursively(this.directory, copy);
				CallRecordingTests.this.remains = copy;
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
