package io.gobridge.mqtt.actuate;

import java.util.Map;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the hashes in the names of the console's files, which must change when a build
 * changes a file.
 */
class ConsoleFilesTests {

	private final ConsoleFiles files = build("let answer = 1;");

	@Test
	void aScriptImportsByTheKindOfNameThatItWasAskedBy() {
		String name = script(this.files);
		assertThat(name).matches("main\\.[0-9a-f]{16}\\.js");
		assertThat(this.files.find(name))
			.isEqualTo(new ConsoleFiles.File("js", "import \"./" + name.replace("main", "part") + "\";", true));
		assertThat(this.files.find("main.js")).isEqualTo(new ConsoleFiles.File("js", "import \"./part.js\";", false));
	}

	@Test
	void aScriptKeepsItsNameUntilAnImportedFileChanges() {
		assertThat(script(build("let answer = 1;"))).isEqualTo(script(this.files));
		assertThat(script(build("let answer = 2;"))).isNotEqualTo(script(this.files));
	}

	@Test
	void aFileRequestedWithTheHashOfAnotherBuildIsNotImmutable() {
		assertThat(this.files.find(script(build("let answer = 2;"))).immutable()).isFalse();
	}

	private static ConsoleFiles build(String part) {
		return new ConsoleFiles(Map.of("index.html", "<script src=\"mqttconsole/main.js\">", "main.js",
				"import \"./part.js\";", "part.js", "import \"./main.js\"; " + part)::get);
	}

	private static String script(ConsoleFiles files) {
		return files.page("ui").replaceAll("<script src=\"ui/(.*)\">", "$1");
	}

}
