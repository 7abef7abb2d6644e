package io.gobridge.mqtt.actuate;

import java.lang.reflect.Field;
import java.util.Base64;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.ReflectionUtils;

/**
 * The header with which a request passes Spring Security's CSRF protection. By default,
 * the header must contain the masked token that Spring Security publishes. With
 * {@code csrf.spa()} and similar setups, it must contain the raw token. Only the CSRF
 * filter's token request handler knows which form is expected.
 *
 * @param name the name of the header
 * @param token its value
 * @param sent whether the current request has sent a valid token in this header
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
	 * Returns this header with the raw token, or unchanged if its token is not masked. A
	 * masked token is Base64 text. Decoded, its first half is random bytes, and its
	 * second half is the XOR of the raw token and those bytes.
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
	 * Returns this header with {@code sent} set to the state of the token in the current
	 * request. After a 403, that state tells the console whether its token was refused or
	 * the user lacks a role.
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
	 * A placeholder for a response that needs the request's CSRF header. The web adapter
	 * looks the header up and calls {@link #respond}, since on WebFlux an endpoint
	 * operation cannot see its request.
	 */
	@FunctionalInterface
	interface Recipient {

		WebEndpointResponse<Object> respond(@Nullable CsrfHeader csrf);

	}

}
