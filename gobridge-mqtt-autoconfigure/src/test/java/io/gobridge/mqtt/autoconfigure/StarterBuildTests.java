package io.gobridge.mqtt.autoconfigure;

import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;

import static io.gobridge.mqtt.autoconfigure.Sources.application;
import static io.gobridge.mqtt.autoconfigure.Sources.file;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests the startup log line that names the starter's version and commit.
 */
@ExtendWith(OutputCaptureExtension.class)
class StarterBuildTests {

	private static final ClassPathResource RESOURCE = new ClassPathResource("build.properties", StarterBuild.class);

	private static final String UNKNOWN = "an unknown build of GoBridge MQTT";

	@Test
	void theBuildIsLoggedOnceForAllSessions(CapturedOutput output) {
		application(file("base", "url=mqtt://127.0.0.1:1", "sessions.plant.url=mqtt://127.0.0.1:1"))
			.run((context) -> assertThat(context).hasNotFailed());
		assertThat(output.getOut().lines()).filteredOn((line) -> line.contains("GoBridge MQTT"))
			.singleElement()
			.asString()
			.contains("INFO")
			.endsWith("Running " + StarterBuild.describe(RESOURCE));
	}

	@Test
	void aBuildFromARepositoryNamesItsCommit() {
		assertThat(describe("1.2.0", "0123456789abcdef0123456789abcdef01234567", "2026-12-27"))
			.isEqualTo("GoBridge MQTT 1.2.0, commit 01234567 of 2026-12-27");
	}

	@Test
	void aBuildWithoutARepositoryNamesItsVersion() {
		assertThat(describe("1.2.0", "", "")).isEqualTo("GoBridge MQTT 1.2.0");
		assertThat(describe("1.2.0", "${commit.id}", "${commit.date}")).isEqualTo("GoBridge MQTT 1.2.0");
	}

	@Test
	void aBuildWithoutResourceFilteringIsUnknown() {
		assertThat(describe("${project.version}", "${commit.id}", "${commit.date}")).isEqualTo(UNKNOWN);
		assertThat(StarterBuild.describe(new ClassPathResource("missing.properties"))).isEqualTo(UNKNOWN);
	}

	@Test
	void mavenFillsInTheResource() {
		assumeTrue(System.getProperty("surefire.test.class.path") != null, "Maven does not run the tests");
		assertThat(StarterBuild.describe(RESOURCE))
			.matches("GoBridge MQTT \\d[\\w.-]+(, commit [0-9a-f]{8} of \\d{4}-\\d{2}-\\d{2})?");
	}

	@Test
	void aNativeImageHasTheResource() {
		RuntimeHints hints = new RuntimeHints();
		new StarterBuild.Hints().registerHints(hints, getClass().getClassLoader());
		assertThat(RuntimeHintsPredicates.resource().forResource(RESOURCE.getPath())).accepts(hints);
	}

	private static String describe(String version, String commit, String date) {
		String text = "version=%s\ncommit=%s\ndate=%s\n".formatted(version, commit, date);
		return StarterBuild.describe(new ByteArrayResource(text.getBytes(StandardCharsets.ISO_8859_1)));
	}

}
