package io.gobridge.mqtt.application.sessions;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedEmqx;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the warnings about EMQX's limits and special filters, with a scripted broker that
 * imitates EMQX.
 */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class EmqxWarningTests {

	private static final String SECTION = "docs/brokers.md#emqx";

	@AutoClose
	private final ScriptedEmqx emqx = new ScriptedEmqx();

	@TempDir
	private Path store;

	@ParameterizedTest
	@CsvSource({ "32, 60000, 1", "32, 10, 1", "0, 60000, 0", "1000, 60000, 0", "1000, 192, 0" })
	void defaultLimitsGetOneWarning(int maxInflight, int asked, int warnings, CapturedOutput output) {
		this.emqx.maxInflight(maxInflight);
		runner("a").withPropertyValues("gobridge.mqtt.session.receive-maximum=" + asked).run((context) -> {
			awaitActive(context);
			context.getBean(ManagedSession.class).reconnect().join();
			awaitActive(context);
			assertThat(output.getAll().lines().filter((line) -> line.contains(SECTION))).hasSize(warnings);
		});
	}

	@Test
	void theSecondConnectionDoesNotRepeatTheWarning(CapturedOutput output) {
		runner("a").withPropertyValues("gobridge.mqtt.publish.own-connection=true").run((context) -> {
			awaitActive(context);
			context.getBean(MqttOperations.class).publish("b", "x").join();
			assertThat(this.emqx.connections()).isGreaterThan(1);
			assertThat(output).containsOnlyOnce(SECTION);
		});
	}

	@ParameterizedTest
	@CsvSource({ "32, 32, 100 % used (32 of 32)", "0, 40, 0 % used (40 of 60000)", "1000, 40, 4 % used (40 of 1000)" })
	void reportsGiveTheBrokersWindow(int maxInflight, int messages, String expected, CapturedOutput output) {
		this.emqx.maxInflight(maxInflight);
		runner("a").withPropertyValues("gobridge.mqtt.preset=none", "gobridge.mqtt.session.receive-maximum=60000")
			.run((context) -> {
				awaitActive(context);
				this.emqx.connection()
					.send(IntStream.rangeClosed(1, messages)
						.mapToObj((id) -> Packets.publish("a").qos(1, id).payload("x").build())
						.toArray(byte[][]::new));
				await().until(() -> output.getAll().contains("% used"));
				context.getBean(Handler.class).released.countDown();
				assertThat(output).contains(expected);
			});
	}

	@ParameterizedTest
	@CsvSource({ "$q/a/#, 1", "$stream/name/a, 1", "$s/earliest/a, 1", "$quota/a, 0", "a/$q/b, 0" })
	void aFilterOfAQueueOrStreamGetsAWarning(String filter, int warnings, CapturedOutput output) {
		runner(filter).run((context) -> {
			awaitActive(context);
			assertThat(output.getAll().lines().filter((line) -> line.contains("without that prefix"))).hasSize(warnings)
				.allSatisfy((line) -> assertThat(line).contains("WARN", filter, "orphans"));
		});
	}

	private ApplicationContextRunner runner(String filter) {
		return TestApplication.runner()
			.withBean(Handler.class)
			.withPropertyValues("filter=" + filter, "gobridge.mqtt.url=" + this.emqx.url(),
					"gobridge.mqtt.client-id=emqx", "gobridge.mqtt.store.path=" + this.store);
	}

	private static void awaitActive(ApplicationContext context) {
		await().until(() -> context.getBean(ManagedSession.class).state() == SessionState.ACTIVE);
	}

	static class Handler {

		private final CountDownLatch released = new CountDownLatch(1);

		@MqttRoute("${filter}")
		void handle(String payload) throws InterruptedException {
			this.released.await();
		}

	}

}
