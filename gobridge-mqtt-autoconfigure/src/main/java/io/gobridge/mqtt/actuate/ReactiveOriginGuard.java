package io.gobridge.mqtt.actuate;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

import reactor.core.publisher.Mono;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.reactive.HandlerMapping;
import org.springframework.web.server.ServerWebExchange;

/**
 * Refuses cross-origin writes to the endpoints on WebFlux, by the rules of
 * {@link WriteRequest}.
 */
final class ReactiveOriginGuard {

	private ReactiveOriginGuard() {
	}

	static boolean isRefused(ServerWebExchange exchange, ExposedEndpoints endpoints) {
		ServerHttpRequest request = exchange.getRequest();
		Object pattern = exchange.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE);
		if ((request.getMethod() != HttpMethod.POST && request.getMethod() != HttpMethod.DELETE)
				|| !endpoints.changesAt(String.valueOf(pattern))) {
			return false;
		}
		URI uri = request.getURI();
		return new WriteRequest(sentMethod(request).name(), request.getHeaders(), uri.getHost() + ":" + uri.getPort(),
				exchange.getResponse().getHeaders().getAccessControlAllowOrigin())
			.isRefused();
	}

	/**
	 * Returns the HTTP method that the client really sent. A web filter may have replaced
	 * the POST of a form by the value of its field {@code _method}.
	 */
	private static HttpMethod sentMethod(ServerHttpRequest request) {
		String type = String.valueOf(request.getHeaders().getFirst(HttpHeaders.CONTENT_TYPE));
		return type.toLowerCase(Locale.ROOT).contains(MediaType.APPLICATION_FORM_URLENCODED_VALUE) ? HttpMethod.POST
				: request.getMethod();
	}

	static Mono<Void> refuse(ServerHttpResponse response) {
		response.setStatusCode(HttpStatusCode.valueOf(Responses.FORBIDDEN));
		response.getHeaders().setContentType(MediaType.APPLICATION_JSON);
		byte[] body = ("{\"message\":\"" + WriteRequest.REFUSAL + "\"}").getBytes(StandardCharsets.UTF_8);
		return response.writeWith(Mono.fromSupplier(() -> response.bufferFactory().wrap(body)));
	}

}
