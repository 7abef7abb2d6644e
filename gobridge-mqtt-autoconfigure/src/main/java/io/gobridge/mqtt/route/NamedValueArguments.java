package io.gobridge.mqtt.route;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.KotlinDefaults;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

import org.springframework.core.MethodParameter;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;

/**
 * Creates arguments from topic variables and user properties.
 */
record NamedValueArguments(ConversionService conversionService, RouteTemplates templates) {

	private static final TypeDescriptor STRING = TypeDescriptor.valueOf(String.class);

	/**
	 * Creates the argument of a {@link TopicVariable} parameter.
	 * @param parameter the parameter
	 * @param annotation its annotation
	 * @return the argument
	 * @throws InvalidHandlerException if no template has the variable, if only some have
	 * it and the parameter is required, or if there is no conversion to its type
	 */
	HandlerArgument topicVariable(MethodParameter parameter, TopicVariable annotation) {
		String name = name(parameter, annotation.name(), "@TopicVariable");
		int[] indexes = this.templates.indexes(name);
		boolean missing = false;
		boolean found = false;
		for (int index : indexes) {
			missing |= index < 0;
			found |= index >= 0;
		}
		if (!found) {
			throw new InvalidHandlerException(
					"there is no topic variable '" + name + "'; "
							+ (this.templates.names().isEmpty() ? "there are none at all"
									: "there are: " + String.join(", ", this.templates.names())),
					"Correct the name, or put {" + name + "} in the topic.");
		}
		if (missing && !parameter.isOptional()) {
			throw new InvalidHandlerException("the topic variable '" + name + "' is not in every template of the route",
					"Make the parameter Optional or @Nullable.");
		}
		// Topics are logged anyway, so their parts may be too.
		Conversion conversion = conversion(parameter, !parameter.isOptional(),
				(value) -> "topic variable '" + name + "' is " + TopicNames.printable(value) + ", which");
		return HandlerArgument.of((delivery) -> conversion.apply(this.templates.variable(delivery.topic(), indexes)));
	}

	/**
	 * Creates the argument of a {@link UserProperty} parameter.
	 * @param parameter the parameter
	 * @param annotation its annotation
	 * @return the argument
	 * @throws InvalidHandlerException if there is no conversion to its type
	 */
	HandlerArgument userProperty(MethodParameter parameter, UserProperty annotation) {
		String name = name(parameter, annotation.name(), "@UserProperty");
		MethodParameter nested = parameter.nestedIfOptional();
		if (nested == parameter && parameter.getParameterType().isAssignableFrom(List.class)
				&& parameter.getParameterType() != Object.class) {
			Class<?> element = new TypeDescriptor(parameter).getResolvableType().asCollection().resolveGeneric(0);
			if (element != null && element != String.class && element != Object.class) {
				throw new InvalidHandlerException("only lists of String are supported for a user property",
						"Declare a List<String>, or one value.");
			}
			return HandlerArgument.of((delivery) -> delivery.userProperties().all(name));
		}
		if (nested.getNestedParameterType().isArray()
				|| Iterable.class.isAssignableFrom(nested.getNestedParameterType())) {
			throw new InvalidHandlerException("it would only get the first of several values",
					"Declare a List<String>, which gets all, or one value.");
		}
		boolean required = annotation.required() && !parameter.isOptional();
		Conversion conversion = conversion(parameter, required,
				(value) -> "user property '" + name + "'" + (value.isBlank() ? " is empty, and" : ""));
		if (!annotation.required() && parameter.getParameterType().isPrimitive()
				&& !KotlinDefaults.hasDefault(parameter)) {
			throw new InvalidHandlerException("a primitive always needs a value",
					"Declare the wrapper type, an Optional, or required = true.");
		}
		return HandlerArgument.of((delivery) -> {
			String value = delivery.userProperties().first(name);
			if (value == null && required) {
				throw ValueFreeText
					.mark(new MqttConversionException("The message has no user property '" + name + "'"));
			}
			return conversion.apply(value);
		});
	}

	private Conversion conversion(MethodParameter parameter, boolean required, UnaryOperator<String> what) {
		MethodParameter nested = parameter.nestedIfOptional();
		TypeDescriptor target = new TypeDescriptor(nested);
		boolean defaulted = KotlinDefaults.hasDefault(parameter);
		if (nested.getNestedParameterType() == String.class) {
			return (nested == parameter) ? (value) -> value : Optional::ofNullable;
		}
		if (!this.conversionService.canConvert(STRING, target)) {
			throw new InvalidHandlerException("the ConversionService cannot convert a String to " + target,
					"Declare another type, or a Converter bean and a ConversionService that has it.");
		}
		Conversion conversion = (value) -> {
			if (value == null || (defaulted && target.isPrimitive() && value.isEmpty())) {
				return null;
			}
			ConversionException failure = null;
			try {
				// Spring's converters make null of empty text.
				Object converted = this.conversionService.convert(value, STRING, target);
				if (converted != null || !required) {

					return converted;
				}
			}
			catch (ConversionException ex) {
				failure = ex;
			}
			throw ValueFreeText.mark(new MqttConversionException(RefusedValueException
				.appendTo("The " + what.apply(value) + " cannot be converted to " + target, failure), failure));
		};
		return (nested == parameter) ? conversion : (value) -> Optional.ofNullable(conversion.apply(value));
	}

	static String name(MethodParameter parameter, String declared, String annotation) {
		String name = declared.isEmpty() ? parameter.getParameterName() : declared;
		if (name == null) {
			throw new InvalidHandlerException(
					annotation + " has no name, and the class was compiled without -parameters",
					"Give the annotation a name, or compile with -parameters.");
		}
		return name;
	}

	/**
	 * Converts the text to the argument.
	 */
	@FunctionalInterface
	private interface Conversion {

		@Nullable Object apply(@Nullable String value);

	}

}
