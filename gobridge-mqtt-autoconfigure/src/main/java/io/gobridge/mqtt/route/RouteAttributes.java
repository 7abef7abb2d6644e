package io.gobridge.mqtt.route;

import java.lang.reflect.Array;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * Resolves placeholders and expressions in the attributes of one {@link MqttRoute}.
 */
record RouteAttributes(ConfigurableBeanFactory beanFactory, String description) {

	private static final Logger logger = LoggerFactory.getLogger(RouteAttributes.class);

	private static final String PLACEHOLDER = "${";

	private static final Pattern PROPERTY = Pattern.compile("\\$\\{([\\w.-]+)[:}]");

	/**
	 * Starts the definition of a route.
	 * @param annotation the annotation
	 * @param defaultId the id if the annotation has none
	 * @return a builder without a handler
	 * @throws InvalidRouteException if an attribute cannot be resolved or is invalid
	 */
	MqttRouteDefinitionBuilder resolve(MqttRoute annotation, String defaultId) {
		String id = text("id", annotation.id());
		String[] topics = topics(annotation.topic());
		MqttRouteDefinitionBuilder builder = MqttRouteDefinition.builder(id.isEmpty() ? defaultId : id)
			.description(this.description)
			.topic(topics)
			.session(text("session", annotation.session()))
			.qos(annotation.qos())
			.group(text("group", annotation.group()))
			.noLocal(annotation.noLocal())
			.retainAsPublished(annotation.retainAsPublished())
			.retainHandling(annotation.retainHandling())
			.ackMode(annotation.ackMode())
			.onFailure(annotation.onFailure())
			.onOutage(annotation.onOutage())
			.deduplicateBy(text("deduplicateBy", annotation.deduplicateBy()))
			.autoStartup(bool("autoStartup", annotation.autoStartup()))
			.contentType(text("contentType", annotation.contentType()))
			.contentEncoding(text("contentEncoding", annotation.contentEncoding()))
			.orderBy(text("orderBy", annotation.orderBy()));
		builder.explicitId = !id.isEmpty();
		String concurrency = text("concurrency", annotation.concurrency());
		if (!concurrency.isEmpty()) {
			builder.concurrency(number("concurrency", concurrency));
		}
		String transactionSize = text("transactionSize", annotation.transactionSize());
		if (!transactionSize.isEmpty()) {
			builder.transactionSize(number("transactionSize", transactionSize));
		}
		if (!text("awaitCompletion", annotation.awaitCompletion()).isEmpty()) {
			builder.awaitCompletion(bool("awaitCompletion", annotation.awaitCompletion()));
		}
		builder.failureHandler(failureHandler(text("failureHandler", annotation.failureHandler())))
			.batch(batch(text("batchSize", annotation.batchSize()), text("batchTimeout", annotation.batchTimeout())));
		// Before the handler is created, which depends on some of it.
		builder.configure(this.beanFactory.getBeanProvider(RouteConfiguration.class)
			.getIfAvailable(() -> RouteConfiguration.NONE));
		return builder;
	}

	private @Nullable MqttFailureHandler failureHandler(String name) {
		if (name.isEmpty()) {
			return null;
		}
		try {
			return this.beanFactory.getBean(name, MqttFailureHandler.class);
		}
		catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException ex) {
			throw invalid("failureHandler", "'" + name + "' is not a bean of type MqttFailureHandler", ex);
		}
	}

	private @Nullable MqttBatch batch(String size, String timeout) {
		if (size.isEmpty() && timeout.isEmpty()) {
			return null;
		}
		try {
			MqttBatch batch = size.isEmpty() ? MqttBatch.DEFAULT
					: MqttBatch.DEFAULT.withSize(number("batchSize", size));
			return timeout.isEmpty() ? batch : batch.withTimeout(duration("batchTimeout", timeout));
		}
		catch (IllegalArgumentException ex) {
			throw invalid("batchSize", String.valueOf(ex.getMessage()), ex);
		}
	}

	private String[] topics(String[] declared) {
		List<String> topics = new ArrayList<>();
		for (String topic : declared) {
			addTopics(topics, topic(topic));
		}
		return topics.toArray(String[]::new);
	}

	/** Resolves one topic, and points out a list that was meant as several topics. */
	private @Nullable Object topic(String declared) {
		String list = listIn(declared);
		String problem = "the property '" + list + "' is a list, which a placeholder cannot read";
		String remedy = "Write it as one value with commas between the topics, and set " + splitting("${" + list + "}")
				+ ".";
		Object value;
		try {
			value = value("topic", declared);
		}
		catch (InvalidRouteException ex) {
			throw (list != null) ? new InvalidRouteException(this.description, problem, remedy, null) : ex;
		}
		if (list != null) {
			logger.warn("MQTT route {}: {}. {}", this.description, problem, remedy);
		}
		else if (value instanceof String filter && filter.contains(",") && !declared.contains("#{")) {
			logger.warn("MQTT route {}: {} is one filter with a comma in it, and not a list. For several, set {}",
					this.description, TopicNames.printable(filter), declared.contains(PLACEHOLDER) ? splitting(declared)
							: "topic = { \"" + declared.replaceAll(" *, *", "\", \"") + "\" }");
		}
		return value;
	}

	private static String splitting(String declared) {
		return "topic = \"#{'" + declared + "'.split(' *, *')}\"";
	}

	/** Returns the name of a placeholder's property that is set only as a list. */
	private @Nullable String listIn(String declared) {
		return PROPERTY.matcher(declared)
			.results()
			.map((match) -> match.group(1))
			.filter((name) -> !isSet(name) && isSet(name + "[0]"))
			.findFirst()
			.orElse(null);
	}

	private boolean isSet(String property) {
		try {
			String value = this.beanFactory.resolveEmbeddedValue(PLACEHOLDER + property + "}");
			return value != null && !value.contains(PLACEHOLDER);
		}
		catch (RuntimeException ex) {
			return false;
		}
	}

	// An expression may result in several topics.
	private static void addTopics(List<String> topics, @Nullable Object value) {
		if (value instanceof Iterable<?> values) {
			values.forEach((each) -> addTopics(topics, each));
		}
		else if (value != null && value.getClass().isArray()) {
			for (int i = 0; i < Array.getLength(value); i++) {
				addTopics(topics, Array.get(value, i));
			}
		}
		else {
			topics.add(String.valueOf((value != null) ? value : ""));
		}
	}

	private String text(String attribute, String declared) {
		Object value = value(attribute, declared);
		return (value != null) ? value.toString() : "";
	}

	private int number(String attribute, String value) {
		try {
			return Integer.parseInt(value.trim());
		}
		catch (NumberFormatException ex) {
			throw invalid(attribute, "'" + value + "' is not a number", null);
		}
	}

	private Duration duration(String attribute, String value) {
		String text = value.trim();
		// Without a unit it could be milliseconds or seconds.
		if (!text.equals("0") && text.chars().allMatch(Character::isDigit)) {
			throw invalid(attribute, "'" + value + "' has no unit", null);
		}
		try {
			return DurationFormatterUtils.detectAndParse(text);
		}
		catch (IllegalArgumentException ex) {
			throw invalid(attribute, "'" + value + "' is not a duration such as 500ms or 2s", ex);
		}
	}

	private boolean bool(String attribute, String declared) {
		String value = text(attribute, declared).trim().toLowerCase(Locale.ROOT);
		return switch (value) {
			case "true" -> true;
			case "false" -> false;
			default -> throw invalid(attribute, "'" + value + "' is neither true nor false", null);
		};
	}

	private @Nullable Object value(String attribute, String declared) {
		Object value;
		try {
			String resolved = this.beanFactory.resolveEmbeddedValue(declared);
			BeanExpressionResolver expressions = this.beanFactory.getBeanExpressionResolver();
			value = (expressions != null)
					? expressions.evaluate(resolved, new BeanExpressionContext(this.beanFactory, null)) : resolved;
		}
		catch (RuntimeException ex) {
			throw invalid(attribute, "'" + declared + "' cannot be resolved: " + ex.getMessage(), ex);
		}
		// Lenient resolution leaves unknown placeholders as they are, which would give a
		// valid topic.
		if (value instanceof String text && text.contains(PLACEHOLDER)) {
			throw invalid(attribute, "'" + text + "' has a placeholder that cannot be resolved", null);
		}
		return value;
	}

	private InvalidRouteException invalid(String attribute, String reason, @Nullable Throwable cause) {
		return new InvalidRouteException(this.description, "attribute '" + attribute + "': " + reason,
				"Correct the attribute, or define what it refers to.", cause);
	}

}
