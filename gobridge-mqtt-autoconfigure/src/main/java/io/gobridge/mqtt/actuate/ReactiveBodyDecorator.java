package io.gobridge.mqtt.actuate;

import java.io.ByteArrayOutputStream;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.HttpMethod;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.web.reactive.HandlerMapping;
import org.springframework.web.server.ServerWebExchange;

/**
 * Lets {@link EndpointBodyReader} read the request bodies of the endpoints on WebFlux.
 * The resulting arguments are passed on as query parameters instead of a body, which
 * bypasses WebFlux's codecs. The codecs limit a body to 256 KiB by default, and the
 * corrected payload of a dead letter may be larger.
 */
final class ReactiveBodyDecorator extends ServerHttpRequestDecorator {

	private final MultiValueMap<String, String> parameters = new LinkedMultiValueMap<>();

	private ReactiveBodyDecorator(ServerHttpRequest request, Map<String, @Nullable String> arguments) {
		super(request);
		arguments.forEach(this.parameters::set);
		this.parameters.putAll(request.getQueryParams());
	}

	static Mono<ServerWebExchange> decorate(ServerWebExchange exchange, EndpointBodyReader reader) {
		ServerHttpRequest request = exchange.getRequest();
		if (request.getMethod() != HttpMethod.POST) {
			return Mono.just(exchange);
		}
		MediaType type = request.getHeaders().getContentType();
		Integer limit = reader.limit(exchange.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE), type);
		if (limit == null) {
			return Mono.just(exchange);
		}
		Map<?, ?> selectors = exchange.getAttributeOrDefault(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE, Map.of());
		return request.getBody()
			.collect(ByteArrayOutputStream::new, (body, buffer) -> append(buffer, body, limit + 1))
			.map((body) -> EndpointBodyReader.read(body.toByteArray(), limit, type, selectors))
			.map((arguments) -> exchange.mutate().request(new ReactiveBodyDecorator(request, arguments)).build());
	}

	/**
	 * Appends a buffer to the body, up to the capacity. Excess bytes are consumed and
	 * dropped, because a client that is still sending would miss an early error response.
	 */
	private static void append(DataBuffer buffer, ByteArrayOutputStream body, int capacity) {
		byte[] bytes = new byte[Math.min(buffer.readableByteCount(), capacity - body.size())];
		buffer.read(bytes);
		DataBufferUtils.release(buffer);
		body.writeBytes(bytes);
	}

	@Override
	public MultiValueMap<String, String> getQueryParams() {
		return this.parameters;
	}

	@Override
	public Flux<DataBuffer> getBody() {
		return Flux.empty();
	}

}
