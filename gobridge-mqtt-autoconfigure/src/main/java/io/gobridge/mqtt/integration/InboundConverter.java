package io.gobridge.mqtt.integration;

import java.util.function.Supplier;

import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.SmartMessageConverter;

/**
 * Wraps the converter of an inbound adapter, so that its failures make a payload
 * unreadable. The exception's type alone cannot tell them from failures of the flow,
 * which are retried.
 */
@SuppressWarnings("removal") // Applications still use the Paho adapters.
record InboundConverter(SmartMessageConverter delegate, Class<?> payloadType) implements SmartMessageConverter {

	/** Wraps the converter of an initialized adapter, unless it is wrapped already. */
	static void install(Mqttv5PahoMessageDrivenChannelAdapter adapter) {
		// The adapter has no getters for these fields.
		DirectFieldAccessor fields = new DirectFieldAccessor(adapter);
		if (fields.isReadableProperty("messageConverter") && fields.isReadableProperty("payloadType")
				&& fields.getPropertyValue("messageConverter") instanceof SmartMessageConverter converter
				&& !(converter instanceof InboundConverter)
				&& fields.getPropertyValue("payloadType") instanceof Class<?> type) {
			adapter.setMessageConverter(new InboundConverter(converter, type));
		}
	}

	/**
	 * Runs a conversion.
	 * @throws MqttConversionException if it throws or returns {@code null}
	 */
	static <T> T convert(MessageConverter converter, Class<?> type, Supplier<@Nullable T> conversion) {
		RuntimeException reason = null;
		try {
			T converted = conversion.get();
			if (converted != null) {
				return converted;
			}
		}
		catch (RuntimeException ex) {
			reason = ex;
		}
		throw ValueFreeText.mark(new MqttConversionException(
				"The payload cannot be converted to " + type.getTypeName() + " by " + converter.getClass().getName(),
				reason));
	}

	@Override
	public Object fromMessage(Message<?> message, Class<?> type) {
		return convert(this.delegate, type, () -> this.delegate.fromMessage(message, type));
	}

	@Override
	public Object fromMessage(Message<?> message, Class<?> type, @Nullable Object hint) {
		return convert(this.delegate, type, () -> this.delegate.fromMessage(message, type, hint));
	}

	@Override
	public Message<?> toMessage(Object payload, @Nullable MessageHeaders headers) {
		return convert(this.delegate, this.payloadType, () -> this.delegate.toMessage(payload, headers));
	}

	/** Spring Integration 7.0 converts inbound payloads with this method. */
	@Override
	public Message<?> toMessage(Object payload, @Nullable MessageHeaders headers, @Nullable Object hint) {
		return convert(this.delegate, this.payloadType, () -> this.delegate.toMessage(payload, headers, hint));
	}

}
