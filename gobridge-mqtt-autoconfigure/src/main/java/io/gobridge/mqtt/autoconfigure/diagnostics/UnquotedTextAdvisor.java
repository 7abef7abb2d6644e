package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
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
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginProvider;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.Resource;

/**
 * Warns about text that YAML has read as a number or a boolean, which turns
 * {@code 012345} into {@code 5349} and {@code OFF} into {@code false}. The value stays,
 * since it may be the identifier of a session by now. No value is logged.
 */
public final class UnquotedTextAdvisor implements ConfigurationPropertiesBindHandlerAdvisor {

	private static final Logger logger = LoggerFactory.getLogger(UnquotedTextAdvisor.class);

	@Override
	public BindHandler apply(BindHandler bindHandler) {
		return new AbstractBindHandler(bindHandler) {

			@Override
			public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
					Object result) {
				ConfigurationProperty property = context.getConfigurationProperty();
				if (property != null && isText(name, target, property)) {
					check(name, property, context, new HashSet<>());
				}
				return super.onSuccess(name, target, context, result);
			}

		};
	}

	/** Whether a property is the value of one of our keys for text. */
	static boolean isText(ConfigurationPropertyName name, Bindable<?> target, ConfigurationProperty property) {
		ResolvableType type = target.getType();
		return KnownKeys.ROOT.isAncestorOf(name) && name.equals(property.getName())
				&& (type.resolve() == String.class || type.asCollection().resolveGeneric() == String.class);
	}

	private static void check(ConfigurationPropertyName key, ConfigurationProperty property, BindContext context,
			Set<String> followed) {
		Object value = property.getValue();
		if ((value instanceof Number || value instanceof Boolean) && !isAsWritten(property)) {
			logger.warn(
					"Property '{}' is text, but its value{} was read as a {} and may differ from what was written. "
							+ "Put it in quotes",
					key, (property.getOrigin() != null) ? " (" + property.getOrigin() + ")" : "",
					(value instanceof Number) ? "number" : "boolean");
		}
		for (String placeholder : Placeholders.in(value)) {
			ConfigurationProperty referenced = followed.add(placeholder) ? find(placeholder, context) : null;
			if (referenced != null) {
				check(key, referenced, context, followed);
			}
		}
	}

	private static @Nullable ConfigurationProperty find(String key, BindContext context) {
		ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
		for (ConfigurationPropertySource source : context.getSources()) {
			ConfigurationProperty property = source.getConfigurationProperty(name);
			if (property != null) {
				return property;
			}
		}
		return null;
	}

	/** Whether the file is at hand and has exactly this value, as with protocol: 5. */
	private static boolean isAsWritten(ConfigurationProperty property) {
		Origin origin = property.getOrigin();
		while (origin instanceof OriginProvider wrapper) {
			origin = wrapper.getOrigin();
		}
		if (!(origin instanceof TextResourceOrigin file)) {
			return false;
		}
		Resource resource = file.getResource();
		TextResourceOrigin.Location place = file.getLocation();
		if (resource == null || place == null) {
			return false;
		}
		Pattern written = Pattern.compile(
				".{" + place.getColumn() + "}" + Pattern.quote(property.getValue().toString()) + "([\\s,\\]}].*)?");
		try {
			return resource.getContentAsString(StandardCharsets.UTF_8)
				.lines()
				.skip(place.getLine())
				.limit(1)
				.anyMatch(written.asMatchPredicate());
		}
		catch (IOException | RuntimeException ex) {
			return false;
		}
	}

}
