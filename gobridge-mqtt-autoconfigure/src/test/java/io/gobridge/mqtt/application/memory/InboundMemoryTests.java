package io.gobridge.mqtt.application.memory;

import java.nio.file.Path;

import io.gobridge.mqtt.harness.ChildProcess;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Floods each inbound queue with more than the 128 MB heap of a child process.
 */
@Tag("slow")
class InboundMemoryTests {

	private static ChildProcess child;

	@AfterAll
	static void stopChild() {
		if (child != null) {
			child.close();
			child = null;
		}
	}

	@ParameterizedTest
	@EnumSource(InboundFlood.Scenario.class)
	void staysWithinTheHeap(InboundFlood.Scenario scenario, @TempDir Path folder) {
		if (child == null) {
			child = SmallHeap.jvm().start(InboundFlood.class);
		}
		child.say(scenario + " " + folder);
		String result = child.line();
		if (!"passed".equals(result)) {
			stopChild();
		}
		assertThat(result).isEqualTo("passed");
	}

}
