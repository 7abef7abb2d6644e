package io.gobridge.mqtt.route.payload;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.ClassNames;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.SmartMessageConverter;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.ClassUtils;
import org.springframework.util.InvalidMimeTypeException;
import org.springframework.util.function.SingletonSupplier;

/** Asks the application's message converters for one parameter's value. Thread-safe. */
final class ApplicationConverters {

	/** Spring's converters that read bytes as UTF-8, whatever the content type says. */
	private static final Set<String> JACKSON_CONVERTERS = Set.of(
			"org.springframework.messaging.converter.JacksonJsonMessageConverter",
			"org.springframework.messaging.converter.MappingJackson2MessageConverter");

	private final List<MessageConverter> converters;

	private final PayloadConversion.Target target;

	private final @Nullable PayloadDecoder format;

	private final SingletonSupplier<TypeArguments> typeArguments;

	/**
	 * Creates the list.
	 * @param format describes the failures of converters that use its library
	 */
	ApplicationConverters(List<MessageConverter> converters, PayloadConversion.Target target,
			@Nullable PayloadDecoder format) {
		this.converters = converters;
		this.target = target;
		this.format = format;
		this.typeArguments = SingletonSupplier.of(() -> new TypeArguments(ResolvableType.forType(target.type())));
	}

	boolean isEmpty() {
		return this.converters.isEmpty();
	}

	/**
	 * Returns the value of the first converter that accepts a message, if any does.
	 * @param utf8 supplies the payload in UTF-8, if it has another charset
	 */
	@Nullable Object convert(Message<?> received, @Nullable Supplier<byte[]> utf8) {
		for (MessageConverter converter : this.converters) {
			Object value = convert(converter,
					(utf8 != null && JACKSON_CONVERTERS.contains(converter.getClass().getName()))
							? MessageBuilder.createMessage(utf8.get(), received.getHeaders()) : received);
			if (value != null) {
				check(converter, value);
				return value;
			}
		}
		return null;
	}

	private @Nullable Object convert(MessageConverter converter, Message<?> message) {
		try {
			return (converter instanceof SmartMessageConverter smart)
					? smart.fromMessage(message, this.target.raw(), this.target.hint())
					: converter.fromMessage(message, this.target.raw());
		}
		catch (InvalidMimeTypeException ex) {
			// MQTT allows any label, and this one selects no converter.
			return null;
		}
		catch (Exception ex) {
			String thrown = ClassNames.ofInstance(ex) + " of " + ClassNames.ofInstance(converter);
			throw (this.format != null && ex.getCause() instanceof Exception inner) ? this.target
				.failure(thrown + ": " + this.format.describe(inner), ex, this.format.isValueFree(inner))
					: this.target.failure(thrown, ex);
		}
	}

	private void check(MessageConverter converter, Object value) {
		if (!ClassUtils.isAssignableValue(this.target.raw(), value)) {
			throw this.target
				.failure(ClassNames.ofInstance(converter) + " returned a " + value.getClass().getTypeName(), null);
		}
		String misfit = this.typeArguments.obtain().findMisfit(value);
		if (misfit != null) {
			throw this.target.failure(ClassNames.ofInstance(converter) + " returned " + misfit + ". "
					+ ((converter instanceof SmartMessageConverter) ? "As a SmartMessageConverter, it has to take"
							: "Make it a SmartMessageConverter, which takes")
					+ " the generic type from its conversion hint, a MethodParameter or ParameterizedTypeReference",
					null);
		}
	}

}
