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
 * @param sent what became of the token that the request had in this header
 */
record CsrfHeader(String name, String token, Sent sent) {

	/** Both of Spring Security's filters have this field, and no getter. */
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
	 * Adds what became of an earlier token, by which the console tells a refused token
	 * from a missing role.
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
	 * What became of a token.
	 */
	enum Sent {

		/** It is still valid. */
		CURRENT,

		/** It was valid, but a stateless chain replaces it in every request. */
		REPLACED,

		/** There was none, or this instance does not know it. */
		UNKNOWN

	}

	/**
	 * The body of a response that needs the header of its request, which an operation
	 * cannot see on WebFlux.
	 */
	@FunctionalInterface
	interface Recipient {

		WebEndpointResponse<Object> respond(@Nullable CsrfHeader csrf);

	}

}
