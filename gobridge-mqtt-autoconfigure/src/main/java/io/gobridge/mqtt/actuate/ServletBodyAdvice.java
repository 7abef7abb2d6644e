package io.gobridge.mqtt.actuate;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import org.springframework.core.MethodParameter;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.MediaType;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.mvc.method.annotation.RequestBodyAdviceAdapter;

/**
 * Lets {@link EndpointBodyReader} read the request bodies of the endpoints on Spring MVC.
 */
@ControllerAdvice
public final class ServletBodyAdvice extends RequestBodyAdviceAdapter {

	private static final String ENDPOINT_HANDLERS = "org.springframework.boot.webmvc.actuate.";

	private static final String ARGUMENTS = ServletBodyAdvice.class.getName() + ".arguments";

	private final EndpointBodyReader reader;

	public ServletBodyAdvice(EndpointBodyReader reader) {
		this.reader = reader;
	}

	@Override
	public boolean supports(MethodParameter parameter, Type targetType,
			Class<? extends HttpMessageConverter<?>> converterType) {
		return parameter.getContainingClass().getName().startsWith(ENDPOINT_HANDLERS);
	}

	@Override
	public HttpInputMessage beforeBodyRead(HttpInputMessage message, MethodParameter parameter, Type targetType,
			Class<? extends HttpMessageConverter<?>> converterType) throws IOException {
		MediaType type = message.getHeaders().getContentType();
		Integer limit = this.reader.limit(attribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE), type);
		if (limit == null) {
			return message;
		}
		InputStream body = message.getBody();
		byte[] bytes = body.readNBytes(limit + 1);
		// Consume the rest of an oversized body, since a client that is still sending
		// would miss the error response.
		body.transferTo(OutputStream.nullOutputStream());
		Map<?, ?> selectors = (attribute(
				HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> variables) ? variables : Map.of();
		RequestContextHolder.currentRequestAttributes()
			.setAttribute(ARGUMENTS, EndpointBodyReader.read(bytes, limit, type, selectors),
					RequestAttributes.SCOPE_REQUEST);
		return new EmptyObject();
	}

	@Override
	public Object afterBodyRead(Object body, HttpInputMessage message, MethodParameter parameter, Type targetType,
			Class<? extends HttpMessageConverter<?>> converterType) {
		return Objects.requireNonNullElse(attribute(ARGUMENTS), body);
	}

	private static @Nullable Object attribute(String name) {
		return RequestContextHolder.currentRequestAttributes().getAttribute(name, RequestAttributes.SCOPE_REQUEST);
	}

	/**
	 * An empty JSON object, which the application's message converter reads in place of
	 * the body that is already consumed.
	 */
	private static final class EmptyObject implements HttpInputMessage {

		@Override
		public InputStream getBody() {
			return new ByteArrayInputStream(new byte[] { '{', '}' });
		}

		@Override
		public HttpHeaders getHeaders() {
			HttpHeaders headers = new HttpHeaders();
			headers.setContentType(MediaType.APPLICATION_JSON);
			return headers;
		}

	}

}
