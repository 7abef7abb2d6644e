package io.gobridge.mqtt.transaction;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.RollbackOn;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class CheckedExceptionWarningTests {

	private final ApplicationContextRunner runner = TestApplication.runner()
		.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free(), "gobridge.mqtt.client-id=warning",
				"gobridge.mqtt.auto-startup=false")
		.withBean(OtherTransactionManager.class)
		.withBean(Handlers.class);

	@Test
	void namesEachHandlerThatWouldCommit(CapturedOutput output) {
		this.runner.withUserConfiguration(Defaults.class)
			.run((context) -> assertThat(output.getAll()
				.lines()
				.filter((line) -> line.contains("rollbackFor"))
				.map((line) -> line.replaceAll(".*method Handlers\\.(\\w+).*", "$1")))
				.containsExactlyInAnyOrder("classLevel", "meta", "jakarta", "partlyCovered"));
	}

	@Test
	void respectsTheGlobalRule(CapturedOutput output) {
		this.runner.withUserConfiguration(AllExceptions.class).run((context) -> {
			assertThat(context).hasNotFailed();
			assertThat(output).doesNotContain("rollbackFor");
		});
	}

	@EnableTransactionManagement
	static class Defaults {

	}

	@EnableTransactionManagement(rollbackOn = RollbackOn.ALL_EXCEPTIONS)
	static class AllExceptions {

	}

	@Retention(RetentionPolicy.RUNTIME)
	@Transactional(propagation = Propagation.REQUIRES_NEW)
	@interface UnitOfWork {

	}

	@Transactional
	static class Handlers {

		@MqttRoute(topic = "classLevel")
		void classLevel(String payload) throws IOException {
		}

		@MqttRoute(topic = "meta")
		@UnitOfWork
		void meta(String payload) throws IOException {
		}

		@MqttRoute(topic = "jakarta")
		@jakarta.transaction.Transactional
		void jakarta(String payload) throws IOException {
		}

		@MqttRoute(topic = "partlyCovered")
		@Transactional(rollbackFor = IOException.class)
		void partlyCovered(String payload) throws Exception {
		}

		@MqttRoute(topic = "covered")
		@Transactional(rollbackFor = Exception.class)
		void covered(String payload) throws IOException {
		}

		@MqttRoute(topic = "deliberate")
		@Transactional(noRollbackFor = IOException.class)
		void deliberate(String payload) throws IOException {
		}

		@MqttRoute(topic = "none")
		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		void none(String payload) throws IOException {
		}

		@MqttRoute(topic = "unchecked")
		void unchecked(String payload) throws IllegalStateException {
		}

	}

}
