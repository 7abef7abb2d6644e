package io.gobridge.mqtt.route.key;

import java.util.List;
import java.util.function.Function;

import io.gobridge.mqtt.topic.TopicTemplate;

/**
 * The route to which de-duplication keys belong.
 *
 * @param id the id of the route
 * @param formerly its earlier ids, under which keys are looked up too
 * @param templates the route's topic templates
 * @param matching finds the template that matches a topic name. If no template matches,
 * it throws an exception that says why
 */
public record KeyScope(String id, List<String> formerly, List<TopicTemplate> templates,
		Function<String, TopicTemplate> matching) {
}
