package io.gobridge.mqtt.documentation;

import java.net.URLClassLoader;
import java.util.List;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the example of polymorphic payload types on the page "Payloads". */
@EnabledIfMosquitto
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class PayloadFieldRecipeTests extends DeviceFixture {

	private final String source = Recipe.block("payloads.md", "java", "class MachineEvents");

	@Test
	void aFieldChoosesTheClassAndUnknownEventsBecomeDeadLetters(CapturedOutput output) throws Exception {
		sendEvents(this.source, output, 2);
	}

	@Test
	void aDefaultClassIgnoresUnknownEvents(CapturedOutput output) throws Exception {
		sendEvents(this.source.replace("\"event\")", "\"event\", defaultImpl = Other.class)")
			.replace("record Started", "record Other() implements Event {} record Started"), output, 0);
	}

	private void sendEvents(String code, CapturedOutput output, int deadLetters) throws Exception {
		try (URLClassLoader recipe = Recipe.compile(this.folder, code);
				RunningRecipe service = RunningRecipe
					.start(service(recipe.loadClass(Recipe.PACKAGE + ".MachineEvents")), this.broker, this.folder)) {
			service.awaitState(SessionState.ACTIVE);
			for (String event : List.of("{\"event\": \"oiled\"}", "{\"job\": 6}",
					"{\"event\": \"started\", \"job\": 7}", "{\"reason\": \"jam\", \"event\": \"failed\"}")) {
				this.device.publish("machines/1/event", 1, event);
			}

			await().untilAsserted(() -> {
				assertThat(output).containsSubsequence("Started job 7", "Failed with jam");
				assertThat(service.bean(MqttDeadLetters.class).list(DeadLetterFilter.ALL, null, 10))
					.hasSize(deadLetters)
					.allMatch((letter) -> letter.code() == DeadLetterCode.CONVERSION_FAILED);
			});
		}
	}

}
