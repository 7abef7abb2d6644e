package io.gobridge.mqtt.route;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads what devices write into random records, beans and Lombok classes. The system
 * property {@code payloads.seed} chooses other classes and messages.
 */
@Tag("slow")
class KnownValueComparisonTests {

	@Test
	void aHandlerGetsTheKnownValueOrARefusal(@TempDir Path directory) throws Exception {
		try (GeneratedPayloadClasses classes = new GeneratedPayloadClasses(KnownValueComparison.SEED, directory);
				PayloadApplication application = new PayloadApplication(List.of())) {
			new KnownValueComparison(application).check(classes.load());
		}
	}

}
