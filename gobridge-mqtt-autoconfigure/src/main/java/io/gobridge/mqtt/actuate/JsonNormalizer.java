package io.gobridge.mqtt.actuate;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.BeanFactory;

/**
 * Converts a request body to standard JSON in UTF-8, using the application's Jackson
 * mapper. That mapper accepts more than standard JSON: it detects UTF-16, and may be
 * configured to allow comments or single quotes. This class is loaded only if Jackson is
 * present.
 */
final class JsonNormalizer {

	private JsonNormalizer() {
	}

	/**
	 * Returns the body as standard JSON, or {@code null} if the mapper cannot read it as
	 * a JSON object.
	 */
	static byte @Nullable [] normalize(byte[] body, Charset charset, BeanFactory beans) {
		ObjectReader reader = beans.getBeanProvider(JsonMapper.class)
			.getIfUnique(JsonMapper::shared)
			.reader()
			// Refuse duplicate fields. If the last value silently won, the request could
			// select more than the caller meant.
			.with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);
		try {
			JsonNode tree = charset.name().startsWith("UTF-") ? reader.readTree(body)
					: reader.readTree(new String(body, charset));
			return tree.isObject() ? tree.toString().getBytes(StandardCharsets.UTF_8) : null;
		}
		catch (JacksonException ex) {
			return null;
		}
	}

}
