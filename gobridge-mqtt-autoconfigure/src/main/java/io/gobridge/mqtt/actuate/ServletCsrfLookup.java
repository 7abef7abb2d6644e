package io.gobridge.mqtt.actuate;

import java.util.stream.Stream;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.csrf.CsrfFilter;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.security.web.csrf.CsrfTokenRequestHandler;
import org.springframework.security.web.csrf.DefaultCsrfToken;

/**
 * Finds the {@link CsrfHeader} of a servlet request. This class is loaded only if Spring
 * Security is present.
 */
final class ServletCsrfLookup {

	private ServletCsrfLookup() {
	}

	static @Nullable CsrfHeader find(HttpServletRequest request, BeanFactory beans) {
		if (!(request.getAttribute(CsrfToken.class.getName()) instanceof CsrfToken token)) {
			return null;
		}
		return accepted(token, request, beans).after(request.getHeader(token.getHeaderName()),
				Stream.ofNullable(request.getCookies()).flatMap(Stream::of).map(Cookie::getValue));
	}

	private static CsrfHeader accepted(CsrfToken token, HttpServletRequest request, BeanFactory beans) {
		// Reading a newly generated token also saves it in the HTTP session or cookie.
		CsrfHeader published = new CsrfHeader(token.getHeaderName(), token.getToken());
		CsrfTokenRequestHandler handler = handler(request, beans);
		if (handler == null) {
			return published;
		}
		CsrfHeader raw = published.unmasked();
		String resolved = handler.resolveCsrfTokenValue(withHeader(request, published),
				new DefaultCsrfToken(raw.name(), token.getParameterName(), raw.token()));
		return raw.token().equals(resolved) ? published : raw;
	}

	private static @Nullable CsrfTokenRequestHandler handler(HttpServletRequest request, BeanFactory beans) {
		return beans.getBeanProvider(SecurityFilterChain.class)
			.orderedStream()
			.filter((chain) -> chain.matches(request))
			.findFirst()
			.flatMap((chain) -> chain.getFilters().stream().filter(CsrfFilter.class::isInstance).findFirst())
			.map((filter) -> CsrfHeader.handlerOf(filter, CsrfTokenRequestHandler.class))
			.orElse(null);
	}

	private static HttpServletRequest withHeader(HttpServletRequest request, CsrfHeader header) {
		return new HttpServletRequestWrapper(request) {

			@Override
			public @Nullable String getHeader(String name) {
				return header.name().equalsIgnoreCase(name) ? header.token() : super.getHeader(name);
			}

		};
	}

}
