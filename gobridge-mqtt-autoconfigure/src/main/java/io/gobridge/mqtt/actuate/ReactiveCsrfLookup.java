package io.gobridge.mqtt.actuate;

import java.util.List;

import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpCookie;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.csrf.CsrfToken;
import org.springframework.security.web.server.csrf.CsrfWebFilter;
import org.springframework.security.web.server.csrf.DefaultCsrfToken;
import org.springframework.security.web.server.csrf.ServerCsrfTokenRequestHandler;
import org.springframework.web.server.ServerWebExchange;

/**
 * Finds the {@link CsrfHeader} of a WebFlux request. This class is loaded only if Spring
 * Security is present.
 */
final class ReactiveCsrfLookup {

	private ReactiveCsrfLookup() {
	}

	static Mono<CsrfHeader> find(ServerWebExchange exchange, BeanFactory beans) {
		// Subscribing to this Mono also saves a newly generated token in the web session
		// or cookie.
		Mono<CsrfToken> published = exchange.getAttributeOrDefault(CsrfToken.class.getName(), Mono.empty());
		ServerHttpRequest request = exchange.getRequest();
		return published.flatMap((token) -> accepted(token, exchange, beans))
			.map((header) -> header.after(request.getHeaders().getFirst(header.name()),
					request.getCookies().values().stream().flatMap(List::stream).map(HttpCookie::getValue)));
	}

	private static Mono<CsrfHeader> accepted(CsrfToken token, ServerWebExchange exchange, BeanFactory beans) {
		CsrfHeader published = new CsrfHeader(token.getHeaderName(), token.getToken());
		CsrfHeader raw = published.unmasked();
		ServerWebExchange withHeader = exchange.mutate()
			.request((request) -> request.header(published.name(), published.token()))
			.build();
		CsrfToken expected = new DefaultCsrfToken(raw.name(), token.getParameterName(), raw.token());
		return handler(exchange, beans).flatMap((handler) -> handler.resolveCsrfTokenValue(withHeader, expected))
			.map((resolved) -> raw.token().equals(resolved) ? published : raw)
			.defaultIfEmpty(published);
	}

	private static Mono<ServerCsrfTokenRequestHandler> handler(ServerWebExchange exchange, BeanFactory beans) {
		return Flux.fromStream(beans.getBeanProvider(SecurityWebFilterChain.class).orderedStream())
			.filterWhen((chain) -> chain.matches(exchange))
			.next()
			.flatMap((chain) -> chain.getWebFilters().ofType(CsrfWebFilter.class).next())
			.mapNotNull((filter) -> CsrfHeader.handlerOf(filter, ServerCsrfTokenRequestHandler.class));
	}

}
