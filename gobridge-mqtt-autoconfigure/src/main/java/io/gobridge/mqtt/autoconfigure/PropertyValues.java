package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.topic.InvalidTopicFilterException;
import io.gobridge.mqtt.topic.InvalidTopicNameException;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;

/**
 * Checks and converts values that occur in several properties: QoS levels, topic names
 * and topic filters. For an invalid value, each method throws an
 * {@link InvalidSettingException} that names the key.
 */
final class PropertyValues {

	private PropertyValues() {
	}

	static int qos(String key, int qos) {
		if (qos < 0 || qos > 2) {
			throw new InvalidSettingException(key, "is " + qos, "Set it to 0, 1 or 2.");
		}
		return qos;
	}

	static String topic(String key, String topic) {
		try {
			TopicNames.validate(topic);
			return topic;
		}
		catch (InvalidTopicNameException ex) {
			throw new InvalidSettingException(key, "is '" + topic + "': " + ex.getReason(),
					"Set a topic name without wildcards.");
		}
	}

	static TopicFilter filter(String key, String filter, String remedy) {
		try {
			return TopicFilter.of(filter);
		}
		catch (InvalidTopicFilterException ex) {
			throw new InvalidSettingException(key, "is '" + filter + "': " + ex.getReason(), remedy);
		}
	}

	static List<TopicFilter> filters(String key, List<String> filters, String remedy) {
		return IntStream.range(0, filters.size())
			.mapToObj((i) -> filter(key + "[" + i + "]", filters.get(i), remedy))
			.toList();
	}

}
