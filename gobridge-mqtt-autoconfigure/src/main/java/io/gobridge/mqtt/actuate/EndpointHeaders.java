package io.gobridge.mqtt.actuate;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.InputStreamResource;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.util.MimeType;

/**
 * Builds responses with HTTP headers, which a {@link WebEndpointResponse} does not
 * support. The headers are kept in the body object, where {@link ServletEndpointAdapter}
 * or {@link ReactiveEndpointAdapter} finds and sends them. To any other caller, the body
 * is an ordinary {@link InputStreamResource}.
 */
final class EndpointHeaders {

	private static final MimeType LINES = new MimeType("application", "x-ndjson");

	private static final String VALUES = "GoBridge-Values";

	private EndpointHeaders() {
	}

	/**
	 * Streams an export, and says in the header {@code GoBridge-Values} whether its
	 * values are shown or masked.
	 * @param lines the lines of the export. Each line is fetched when the client is ready
	 * for it, and never on an event loop. If fetching throws, the transfer is aborted
	 * @param shown whether the values are shown
	 */
	static WebEndpointResponse<Object> export(Enumeration<? extends InputStream> lines, boolean shown) {
		return export(new ExportStream(lines, () -> {
		}), shown);
	}

	/**
	 * Streams an export that another replica has produced, and closes {@code lines} at
	 * the end.
	 */
	static WebEndpointResponse<Object> relay(InputStream lines, boolean shown) {
		return export(new ExportStream(Collections.enumeration(List.of(lines)), lines), shown);
	}

	private static WebEndpointResponse<Object> export(ExportStream stream, boolean shown) {
		Map<String, String> headers = Map.of(VALUES, shown ? "shown" : "masked");
		return new WebEndpointResponse<>(new Body(stream, new InputStreamResource(stream), LINES, headers), LINES);
	}

	static WebEndpointResponse<Object> respond(int status, MimeType type, Map<String, String> headers, String text) {
		byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
		return new WebEndpointResponse<>(new Body(new ByteArrayInputStream(bytes), bytes, type, headers), status, type);
	}

	/**
	 * A body and the headers to send with it.
	 */
	static final class Body extends InputStreamResource {

		final InputStream stream;

		/**
		 * The body that the adapters send. Text is kept as a byte array rather than a
		 * stream, so that it can be sent again if Spring Boot caches the response.
		 */
		private final Object content;

		private final MimeType type;

		private final Map<String, String> headers;

		private Body(InputStream stream, Object content, MimeType type, Map<String, String> headers) {
			super(stream);
			this.stream = stream;
			this.content = content;
			this.type = type;
			this.headers = headers;
		}

		/**
		 * Reports the length as unknown, since the inherited method would consume the
		 * stream to measure it.
		 */
		@Override
		public long contentLength() {
			return -1;
		}

		/**
		 * Returns the {@code GoBridge-Values} header, or {@code null} if this body is not
		 * an export.
		 */
		@Nullable String values() {
			return this.headers.get(VALUES);
		}

		ResponseEntity<Object> toEntity(int status) {
			HttpHeaders sent = new HttpHeaders();
			sent.setAll(this.headers);
			sent.setContentType(new MediaType(this.type));
			return ResponseEntity.status(status).headers(sent).body(this.content);
		}

	}

}
