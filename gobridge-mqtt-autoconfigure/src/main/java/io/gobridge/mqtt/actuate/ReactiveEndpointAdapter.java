package io.gobridge.mqtt.actuate;

import java.util.Objects;

import reactor.core.publisher.Mono;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.Ordered;
import org.springframework.http.ResponseEntity;
import org.springframework.util.ClassUtils;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.reactive.DispatchExceptionHandler;
import org.springframework.web.reactive.HandlerAdapter;
import org.springframework.web.reactive.HandlerResult;
import org.springframework.web.reactive.result.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.server.ServerWebExchange;

/**
 * Adapts the endpoints to WebFlux: sends their {@link EndpointHeaders}, and applies
 * {@link ReactiveOriginGuard} and {@link ReactiveBodyDecorator}. An operation cannot
 * simply return a {@code ResponseEntity} with headers, since Spring Boot would serialize
 * that entity as JSON.
 * <p>
 * This class is a {@link HandlerAdapter} so that it also applies on a separate management
 * port. That port has a child context, which inherits the handler adapters.
 */
public final class ReactiveEndpointAdapter implements HandlerAdapter, Ordered {

	private static final String ENDPOINT_HANDLERS = "org.springframework.boot.webflux.actuate.";

	private static final boolean SECURITY_PRESENT = ClassUtils.isPresent(
			"org.springframework.security.web.server.SecurityWebFilterChain",
			ReactiveEndpointAdapter.class.getClassLoader());

	private final BeanFactory beans;

	private final EndpointBodyReader bodyReader;

	private final ExposedEndpoints endpoints;

	public ReactiveEndpointAdapter(BeanFactory beans, EndpointBodyReader bodyReader, ExposedEndpoints endpoints) {
		this.endpoints = endpoints;
		this.bodyReader = bodyReader;
		this.beans = beans;
	}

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
		if (ReactiveOriginGuard.isRefused(exchange, this.endpoints)) {
			return ReactiveOriginGuard.refuse(exchange.getResponse()).then(Mono.empty());
		}
		// Take the delegate from the request's context, because a separate management
		// port has its own context with its own codecs.
		HandlerAdapter delegate = Objects.requireNonNull(exchange.getApplicationContext())
			.getBean("requestMappingHandlerAdapter", RequestMappingHandlerAdapter.class);
		return ReactiveBodyDecorator.decorate(exchange, this.bodyReader)
			.flatMap((decorated) -> delegate.handle(decorated, handler))
			.map((result) -> adapt(result, exchange));
	}

	private HandlerResult adapt(HandlerResult result, ServerWebExchange exchange) {
		if (!(result.getReturnValue() instanceof Mono<?> response)) {
			return result;
		}
		HandlerResult adapted = new HandlerResult(result.getHandler(),
				response.flatMap((value) -> complete(value, exchange)), result.getReturnTypeSource(),
				result.getBindingContext());
		DispatchExceptionHandler exceptionHandler = result.getExceptionHandler();
		return (exceptionHandler != null) ? adapted.setExceptionHandler(exceptionHandler) : adapted;
	}

	private Mono<Object> complete(Object response, ServerWebExchange exchange) {
		if (!(response instanceof ResponseEntity<?> entity)) {
			return Mono.just(response);
		}
		if (entity.getBody() instanceof CsrfHeader.Recipient recipient) {
			Mono<CsrfHeader> csrf = SECURITY_PRESENT ? ReactiveCsrfLookup.find(exchange, this.beans) : Mono.empty();
			return csrf.singleOptional()
				.map((header) -> recipient.respond(header.orElse(null)))
				.flatMap((completed) -> complete(ResponseEntity.status(completed.getStatus()).body(completed.getBody()),
						exchange));
		}
		if (entity.getBody() instanceof EndpointHeaders.Body body) {
			return Mono.just(body.toEntity(entity.getStatusCode().value()));
		}
		return Mono.just(response);
	}

}
