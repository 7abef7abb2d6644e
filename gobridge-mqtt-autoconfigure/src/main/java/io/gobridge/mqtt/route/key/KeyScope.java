package io.gobridge.mqtt.route.key;

import java.util.List;
import java.util.function.Function;

import io.gobridge.mqtt.topic.TopicTemplate;

/**
 * The route to which de-duplication keys belong.
 *
 * @param id the id of the route
 * @param formerly its earlier ids, under which keys are looked up too
 * @param templates its topics
 * @param matching finds the template of a topic, or throws an exception that says why
 * there is none
 */
public record KeyScope(String id, List<String> formerly, List<TopicTemplate> templates,
		Function<String, TopicTemplate> matching) {
}
