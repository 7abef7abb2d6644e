package io.gobridge.mqtt.actuate;

import java.lang.reflect.Field;
import java.util.Base64;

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
 */
record CsrfHeader(String name, String token) {

	/** Both of Spring Security's filters have this field, and no getter. */
	static final String HANDLER_FIELD = "requestHandler";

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

	@Override
	public String toString() {
		return this.name;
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
