package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Warns about text with a placeholder that nothing sets, which Spring Boot binds as it is
 * written. The value stays, since it may be meant literally.
 */
public final class UnresolvedPlaceholderAdvisor implements ConfigurationPropertiesBindHandlerAdvisor {

	private static final Logger logger = LoggerFactory.getLogger(UnresolvedPlaceholderAdvisor.class);

	/** A variable or a key of several words. Anything else may be a password. */
	private static final Pattern LOGGABLE = Pattern
		.compile("\\$\\{([A-Z][A-Z0-9_]*|[a-z][a-zA-Z0-9]*([._-][a-zA-Z0-9]+)++)}");

	@Override
	public BindHandler apply(BindHandler bindHandler) {
		return new AbstractBindHandler(bindHandler) {

			@Override
			public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
					Object result) {
				ConfigurationProperty property = context.getConfigurationProperty();
				if (property != null && UnquotedTextAdvisor.isText(name, target, property)) {
					Collection<?> values = (result instanceof Collection<?> list) ? list : List.of(result);
					values.forEach((value) -> check(property, String.valueOf(value), context));
				}
				return super.onSuccess(name, target, context, result);
			}

		};
	}

	private static void check(ConfigurationProperty property, String bound, BindContext context) {
		// The bound text alone does not show whether a placeholder was escaped.
		if (bound.contains("${") && Placeholders.unset(property.getValue().toString(), context.getSources())
			.stream()
			.anyMatch((name) -> bound.contains("${" + name + "}"))) {
			logger.warn(
					"Property '{}' has an unresolved placeholder{}, which is used as literal text. Set that "
							+ "variable or property, or put a backslash before the $ if the text is meant",
					property.getName(), LOGGABLE.matcher(bound).matches() ? " " + bound : "");
		}
	}

}
