package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.StringUtils;

/**
 * Assigns the application's beans of one type to sessions. A bean belongs to the session
 * whose name is its qualifier, or that it is named after, like the beans of a session:
 * {@code plantMqttConnectionDetails}. The same goes for beans that Boot names after a
 * container or Compose service with the name of the session: {@code …ForPlant}. A bean
 * that names no session belongs to a given one.
 * <p>
 * Only looks at bean definitions and creates no bean.
 */
public final class SessionBeanNames {

	private final ConfigurableListableBeanFactory beanFactory;

	private final Class<?> type;

	private final Map<String, List<String>> beans = new LinkedHashMap<>();

	/**
	 * Looks for beans.
	 * @param type their type
	 * @param candidates the names of the beans to assign
	 * @param sessions the names of the sessions
	 * @param other the session for beans that name none
	 */
	public SessionBeanNames(ConfigurableListableBeanFactory beanFactory, Class<?> type, Collection<String> candidates,
			Collection<String> sessions, String other) {
		this.beanFactory = beanFactory;
		this.type = type;
		for (String candidate : candidates) {
			this.beans.computeIfAbsent(session(candidate, sessions, other), (key) -> new ArrayList<>()).add(candidate);
		}
	}

	private String session(String bean, Collection<String> sessions, String other) {
		Set<String> names = new LinkedHashSet<>();
		BeanFactoryAnnotationUtils.isQualifierMatch((name) -> {
			names.add(name);
			return false;
		}, bean, this.beanFactory);
		for (String session : sessions) {
			if (names.stream().anyMatch((name) -> belongs(name, session))) {
				return session;
			}
		}
		names.removeAll(List.of(bean, MqttSessionNames.DEFAULT));
		names.removeAll(List.of(this.beanFactory.getAliases(bean)));
		for (String qualifier : names) {
			String session = MqttSessionNames.resolve(qualifier, sessions);
			if (sessions.contains(session)) {
				return session;
			}
		}
		if (!names.isEmpty()) {
			// It may hold secrets that are meant for one broker only.
			throw new SessionBeanException(
					"The " + this.type.getSimpleName() + " '" + bean + "' is for the MQTT session '"
							+ String.join("', '", names) + "', which is not configured. Configured: "
							+ String.join(", ", sessions) + ".",
					"Correct its @Qualifier, remove it, or configure gobridge.mqtt.sessions." + names.iterator().next()
							+ ".url.");
		}
		return other;
	}

	private boolean belongs(String name, String session) {
		String camelCase = Arrays.stream(session.split("\\W+"))
			.map(StringUtils::capitalize)
			.collect(Collectors.joining());
		return name.equals(session) || name.equals(session + this.type.getSimpleName())
				|| name.matches(".*For(\\w*[a-z0-9])?" + Pattern.quote(camelCase) + "\\d*");
	}

	/**
	 * The bean of a session.
	 * @param session the name of the session
	 * @return the name of the bean, or {@code null} if the session has none
	 * @throws SessionBeanException if it has several and none of them is primary
	 */
	public @Nullable String of(String session) {
		List<String> names = this.beans.getOrDefault(session, List.of());
		if (names.size() <= 1) {
			return names.isEmpty() ? null : names.get(0);
		}
		List<String> primary = names.stream()
			.filter((name) -> this.beanFactory.containsBeanDefinition(name)
					&& this.beanFactory.getMergedBeanDefinition(name).isPrimary())
			.toList();
		if (primary.size() != 1) {
			throw new SessionBeanException(
					"The MQTT session '" + session + "' needs one " + this.type.getSimpleName() + ", but there are "
							+ names.size() + ": " + String.join(", ", names) + ".",
					"Annotate those that are for other sessions with @Qualifier(\"<session>\"), or one of them with "
							+ "@Primary.");
		}
		return primary.get(0);
	}

}
