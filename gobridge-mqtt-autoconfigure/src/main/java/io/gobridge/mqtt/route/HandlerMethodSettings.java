package io.gobridge.mqtt.route;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.ConversionService;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.validation.Validator;

/**
 * Converters and other components for invoking {@link MqttRoute} methods.
 *
 * @param conversionService converts topic variables, headers and user properties
 * @param converters convert payloads; the first one that can is used. They receive a
 * message whose payload is a byte array and whose headers are {@link MqttMessageHeaders}
 * @param format reads payloads that no converter accepts, or {@code null}
 * @param argumentResolvers resolve parameters that are not built in
 * @param validator validates {@code @Valid} and {@code @Validated} payloads, or
 * {@code null} if such a parameter is to fail the start
 * @param replyPublisher publishes return values, or {@code null} to ignore them
 */
public record HandlerMethodSettings(ConversionService conversionService, List<MessageConverter> converters,
		@Nullable PayloadFormat format, List<HandlerMethodArgumentResolver> argumentResolvers,
		@Nullable Validator validator, @Nullable ReplyPublisher replyPublisher) {

	public HandlerMethodSettings {
		converters = List.copyOf(converters);
		argumentResolvers = List.copyOf(argumentResolvers);
	}

	HandlerMethodSettings withoutValidator() {
		return new HandlerMethodSettings(this.conversionService, this.converters, this.format, this.argumentResolvers,
				null, this.replyPublisher);
	}

}
