package io.gobridge.mqtt.autoconfigure.properties;

import java.util.Collection;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * Binds a key with an empty value, such as the result of {@code ${PRESET:}}, as if the
 * key were unset. Spring Boot would convert that value to {@code null}, and then either
 * fail to assign it or report the key as unknown.
 */
public final class EmptyValues implements ConfigurationPropertiesBindHandlerAdvisor {

	/**
	 * The string properties for which an empty value means unset. For other strings and
	 * for lists, an empty value is either used as it is or refused. Treating it as unset
	 * could silently select another broker, session, directory, lock or outbox.
	 */
	private static final List<String> OPTIONAL_TEXTS = List.of(".protocol", ".cluster-id", ".json-mapper",
			".failure-handler", ".reply-topic", ".will.topic", ".birth.topic");

	@Override
	public BindHandler apply(BindHandler bindHandler) {
		return new AbstractBindHandler(bindHandler) {

			@Override
			public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target,
					BindContext context) {
				if (!KnownKeys.ROOT.isAncestorOf(name) || takesEmpty(name, target) || !isEmpty(name, context)) {
					return super.onStart(name, target, context);
				}
				// Mark the key as bound, or Spring Boot would report it as unknown.
				super.onSuccess(name, Bindable.of(Object.class), context, "");
				// Ignore only the empty value itself: another source may set keys below
				// this name.
				return super.onStart(name, target.withBindRestrictions(Bindable.BindRestriction.NO_DIRECT_PROPERTY),
						context);
			}

		};
	}

	private static boolean takesEmpty(ConfigurationPropertyName name, Bindable<?> target) {
		Class<?> type = target.getType().toClass();
		return Collection.class.isAssignableFrom(type)
				|| (type == String.class && OPTIONAL_TEXTS.stream().noneMatch(name.toString()::endsWith));
	}

	private static boolean isEmpty(ConfigurationPropertyName name, BindContext context) {
		for (ConfigurationPropertySource source : context.getSources()) {
			if (source.getConfigurationProperty(name) != null) {
				// Bind the value in order to resolve its placeholders.
				Object value = context.getBinder().bind(name, Bindable.of(Object.class)).orElse(null);
				return value instanceof CharSequence text && text.toString().isBlank();
			}
		}
		return false;
	}

}
