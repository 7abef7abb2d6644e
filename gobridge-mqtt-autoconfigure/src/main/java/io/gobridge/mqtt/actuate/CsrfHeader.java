package io.gobridge.mqtt.actuate;

import java.lang.reflect.Field;
import java.util.Base64;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.ReflectionUtils;

/**
 * The header with which a request passes Spring Security's CSRF protection. Spring
 * Security publishes a masked token by default, but the header takes the raw one with
 * {@code csrf.spa()} and handlers like it. Only the filter's handler knows which.
 *
 * @param name the name of the header
 * @param token its value
 * @param sent the state of the token that the current request has sent in this header
 */
record CsrfHeader(String name, String token, Sent sent) {

	/**
	 * The field that holds the token request handler in Spring Security's servlet and
	 * reactive CSRF filters. Neither filter has a getter for it.
	 */
	static final String HANDLER_FIELD = "requestHandler";

	CsrfHeader(String name, String token) {
		this(name, token, Sent.UNKNOWN);
	}

	static <T> @Nullable T handlerOf(Object filter, Class<T> type) {
		Field field = ReflectionUtils.findField(filter.getClass(), HANDLER_FIELD, type);
		return (field != null && field.trySetAccessible()) ? type.cast(ReflectionUtils.getField(field, filter)) : null;
	}

	/**
	 * Removes the mask, if there is one: a masked token is Base64 of random bytes
	 * followed by the token XOR those bytes.
	 */
	CsrfHeader unmasked() {
		byte[] bytes;
		try {
			bytes = Base64.getUrlDecoder().decode(this.token);
		}
		catch (IllegalArgumentException ex) {
			return this;
		}
		int length = bytes.length / 2;
		StringBuilder raw = new StringBuilder();
		for (int i = 0; i < length; i++) {
			raw.append((char) (bytes[i] ^ bytes[length + i]));
		}
		boolean fitsHeader = raw.chars().allMatch((character) -> character > ' ' && character <= '~');
		return (bytes.length % 2 == 0 && fitsHeader) ? new CsrfHeader(this.name, raw.toString()) : this;
	}

	/**
	 * Returns this header with the state of the token that the request has sent. The
	 * console uses that state to tell a refused token from a missing role.
	 * @param earlier the request's value of this header
	 * @param cookies the values of the request's cookies
	 */
	CsrfHeader after(@Nullable String earlier, Stream<String> cookies) {
		if (earlier == null) {
			return this;
		}
		String raw = new CsrfHeader(this.name, earlier).unmasked().token();
		if (raw.equals(unmasked().token())) {
			return new CsrfHeader(this.name, this.token, Sent.CURRENT);
		}
		return cookies.anyMatch(raw::equals) ? new CsrfHeader(this.name, this.token, Sent.REPLACED) : this;
	}

	@Override
	public String toString() {
		return this.name;
	}

	/**
	 * The state of the CSRF token that a request has sent.
	 */
	enum Sent {

		/** The token is still valid. */
		CURRENT,

		/**
		 * The token was valid, but a stateless security filter chain replaces it on every
		 * request.
		 */
		REPLACED,

		/**
		 * The request had no token, or a token that this application instance does not
		 * know.
		 */
		UNKNOWN

	}

	/**
	 * A response body that is completed later with the request's CSRF header, since an
	 * endpoint operation cannot see its request on WebFlux.
	 */
	@FunctionalInterface
	interface Recipient {

		WebEndpointResponse<Object> respond(@Nullable CsrfHeader csrf);

	}

}
