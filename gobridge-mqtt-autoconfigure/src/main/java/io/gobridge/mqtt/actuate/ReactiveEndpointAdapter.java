package io.gobridge.mqtt.actuate;

import java.util.Objects;

import reactor.core.publisher.Mono;

import org.springframework.core.Ordered;
import org.springframework.http.ResponseEntity;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.reactive.DispatchExceptionHandler;
import org.springframework.web.reactive.HandlerAdapter;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.reactive.result.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.server.ServerWebExchange;

/**
 * Sends {@link EndpointHeaders} on WebFlux, where Spring Boot would write a
 * {@code ResponseEntity} as JSON. The management port inherits handler adapters.
 */
public final class ReactiveEndpointAdapter implements HandlerAdapter, Ordered {

	private static final String ENDPOINT_HANDLERS = "org.springframework.boot.webflux.actuate.";

	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE;
	}

	@Override
	public boolean supports(Object handler) {
		return handler instanceof HandlerMethod method && method.getBeanType().getName().startsWith(ENDPOINT_HANDLERS);
	}

	@Override
	public Mono<HandlerResult> handle(ServerWebExchange exchange, Object handler) {
		// The management port has a context of its own, with its own codecs.
		HandlerAdapter delegate = Objects.requireNonNull(exchange.getApplicationContext())
			.getBean("requestMappingHandlerAdapter", RequestMappingHandlerAdapter.class);
		return delegate.handle(exchange, handler).map(this::adapt);
	}

	private HandlerResult adapt(HandlerResult result) {
		if (!(result.getReturnValue() instanceof Mono<?> response)) {
			return result;
		}
		HandlerResult adapted = new HandlerResult(result.getHandler(), response.map(this::withHeaders),
				result.getReturnTypeSource(), result.getBindingContext());
		DispatchExceptionHandler exceptionHandler = result.getExceptionHandler();
		return (exceptionHandler != null) ? adapted.setExceptionHandler(exceptionHandler) : adapted;
	}

	private Object withHeaders(Object response) {
		if (response instanceof ResponseEntity<?> entity && entity.getBody() instanceof EndpointHeaders.Body body) {
			return body.toEntity(entity.getStatusCode().value());
		}
		return response;
	}

}
