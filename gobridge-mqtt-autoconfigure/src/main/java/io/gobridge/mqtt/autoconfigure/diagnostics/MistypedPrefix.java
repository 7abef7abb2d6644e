package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.List;

import io.gobridge.mqtt.autoconfigure.properties.ConfiguredKey;
import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.runtime.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * Warns of properties whose prefix is nearly {@code gobridge.mqtt}. Spring Boot cannot
 * refuse them, since they are outside that prefix.
 */
final class MistypedPrefix {

	private static final Logger logger = LoggerFactory.getLogger(MistypedPrefix.class);

	private static final String PREFIX = "gobridgemqtt";

	private MistypedPrefix() {
	}

	static void report(Iterable<ConfigurationPropertySource> sources) {
		List<String> names = Placeholders
			.unreferenced(ConfiguredKey.matching(MistypedPrefix::isMistyped, sources), sources)
			.stream()
			.filter((key) -> !IgnoredKeyReporter.isServiceLink(key))
			.map(ConfiguredKey::written)
			.distinct()
			.toList();
		if (!names.isEmpty()) {
			logger.warn("The starter ignores {}, because its properties begin with exactly '{}.'", LogText.some(names),
					KnownKeys.ROOT);
		}
	}

	private static boolean isMistyped(ConfigurationPropertyName name) {
		if (name.getNumberOfElements() < 2 || KnownKeys.ROOT.isAncestorOf(name)) {
			return false;
		}
		List<String> words = KnownKeys.words(name, 0);
		// In YAML, the whole block is easily indented below "spring".
		int first = words.get(0).equals("spring") ? 1 : 0;
		for (int end = first + 1; end < Math.min(words.size(), first + 3); end++) {
			String prefix = String.join("", words.subList(first, end));
			// Without "mqtt", the prefix could also be the application's own.
			if (prefix.equals("gobridge")
					? KnownKeys.of(MqttProperties.class).find(words.subList(end, words.size())) != null
					: EditDistance.between(prefix, PREFIX) <= 2) {
				return true;
			}
		}
		return false;
	}

}
