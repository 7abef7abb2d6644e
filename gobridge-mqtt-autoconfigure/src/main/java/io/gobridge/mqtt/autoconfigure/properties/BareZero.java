package io.gobridge.mqtt.autoconfigure.properties;

import java.time.temporal.ChronoUnit;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.DurationUnit;

/**
 * Accepts a plain {@code 0} for duration properties that otherwise require a unit, since
 * zero is the same in every unit. The duration attributes of a route's annotation also
 * accept a plain {@code 0}.
 */
public final class BareZero implements ConfigurationPropertiesBindHandlerAdvisor {

	@Override
	public BindHandler apply(BindHandler bindHandler) {
		return new AbstractBindHandler(bindHandler) {

			@Override
			public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target,
					BindContext context) {
				boolean zero = needsUnit(target) && KnownKeys.ROOT.isAncestorOf(name) && isZero(name, context);
				// Dropping @DurationUnit lets the zero bind with Spring Boot's default
				// unit.
				return super.onStart(name, zero ? target.withAnnotations() : target, context);
			}

		};
	}

	private static boolean needsUnit(Bindable<?> target) {
		DurationUnit unit = target.getAnnotation(DurationUnit.class);
		return unit != null && unit.value() == ChronoUnit.FOREVER;
	}

	private static boolean isZero(ConfigurationPropertyName name, BindContext context) {
		return "0".equals(context.getBinder().bind(name, Bindable.of(String.class)).orElse(null));
	}

}
