package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.messaging.handler.annotation.SendTo;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests topics and logins that Spring Boot reads from a real file in UTF-8. */
@ExtendWith(OutputCaptureExtension.class)
class GarbledFileTests {

	@TempDir
	Path directory;

	@ParameterizedTest
	@CsvSource({ "zähler/+/reading, zÃ¤hler/+/reading, Latin-1", "\"a/+/b\", \"a/+/b\", has quotes",
			"'a/b ', 'a/b ', a space", "site\\temp, site\temp, backslash" })
	void aGarbledFilterStaysAsGivenWithOneWarning(String written, String read, String cause, CapturedOutput log)
			throws IOException {
		application("TOPIC=" + written)
			.run((context) -> assertThat(context.getBean(MqttRouteRegistry.class).routes().get(0).filters().get(0))
				.hasToString(read));
		assertThat(log.getAll().lines().filter((line) -> line.contains("used as given"))).singleElement()
			.asString()
			.contains("WARN", "readings", cause);
	}

	@ParameterizedTest
	@CsvSource({ "\"a/#\", has quotes", "'a/# ', a space", "a/b # meters, a comment" })
	void aFilterThatTheFileMakesInvalidFailsWithTheCause(String written, String cause) throws IOException {
		for (String key : new String[] { "TOPIC=", "gobridge.mqtt.subscriptions[0].filter=" }) {
			application(key + written).run((context) -> assertThat(report(context)).contains(cause));
		}
	}

	@Test
	void garbledTopicsInKeysAndInSendToAreNamedOnce(CapturedOutput log) throws IOException {
		application("REPLY=zurück", "gobridge.mqtt.subscriptions[0].filter=zähler/#",
				"gobridge.mqtt.session.will.topic='gone'", "gobridge.mqtt.publish.reply-topic=replies ",
				"gobridge.mqtt.ledger.baseline=a,früher")
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(log.getAll()).containsOnlyOnce("The @SendTo topic of")
			.containsOnlyOnce("subscriptions[0].filter' is used as given")
			.containsOnlyOnce("will.topic' is used as given")
			.containsOnlyOnce("reply-topic' is used as given")
			.containsOnlyOnce("baseline' is used as given");
	}

	@Test
	void escapesAsTheRemedyAdvisesGiveNoWarning(CapturedOutput log) throws IOException {
		application("TOPIC=z\\u00e4hler/#", "gobridge.mqtt.username=\\u0418", "gobridge.mqtt.password=\\u00e4")
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(log.getAll()).doesNotContain("used as given", "likely to fail");
	}

	@ParameterizedTest
	@CsvSource({ "username=hushИван, Latin-1", "client-id=hushÜ, Latin-1", "username=hush\\tom, backslash" })
	void aLoginThatCannotBeSentFailsWithTheCauseAndWithoutItsValue(String line, String cause) throws IOException {
		application("gobridge.mqtt." + line).run((context) -> assertThat(report(context)).contains(cause)
			.doesNotContain("hush", "control character", "U+009"));
	}

	@Test
	void aGarbledLoginThatCanBeSentWarnsWithoutItsValue(CapturedOutput log) throws IOException {
		application("gobridge.mqtt.username=\"hush\"", "gobridge.mqtt.password=hushПароль",
				"gobridge.mqtt.proxy.url=http://127.0.0.1:1", "gobridge.mqtt.proxy.username=hush ",
				"gobridge.mqtt.proxy.password=hush # old")
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(log.getAll()).containsOnlyOnce("mqtt.username has quotes")
			.containsOnlyOnce("mqtt.password has UTF-8 that was read as Latin-1")
			.containsOnlyOnce("proxy.username has a space")
			.containsOnlyOnce("proxy.password has what looks like a comment")
			.doesNotContain("hush");
	}

	/** Returns what Spring Boot prints for the failed start. */
	private static String report(AssertableApplicationContext context) {
		FailureAnalysis analysis = new MqttFailureAnalyzer().analyze(context.getStartupFailure());
		return analysis.getDescription() + analysis.getAction();
	}

	private ApplicationContextRunner application(String... lines) throws IOException {
		Path file = Files.writeString(this.directory.resolve(".env"), String.join("\r\n", lines));
		return TestApplication.runner()
			.withInitializer(new ConfigDataApplicationContextInitializer())
			.withPropertyValues("spring.config.import=" + file.toUri() + "[.properties]",
					"spring.application.name=meters", "gobridge.mqtt.url=mqtt://127.0.0.1:1",
					"gobridge.mqtt.auto-startup=false", "gobridge.mqtt.store.path=" + this.directory.resolve("store"))
			.withBean(Readings.class);
	}

	static class Readings {

		@MqttRoute(id = "readings", topic = "${TOPIC:readings}")
		@SendTo("${REPLY:echo}")
		String echo(String reading) {
			return reading;
		}

	}

}
