package io.gobridge.mqtt.actuate;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.json.JsonWriter;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * The endpoint {@code mqttconsole}: a static web page that calls the endpoints
 * {@code mqtt} and {@code mqttdeadletters}. The page lets a user do only what those
 * endpoints permit.
 */
@WebEndpoint(id = MqttConsoleEndpoint.ID)
public final class MqttConsoleEndpoint {

	static final String ID = "mqttconsole";

	private static final MimeType HTML = MimeType.valueOf("text/html;charset=UTF-8");

	private static final Map<String, MimeType> TYPES = Map.of("js", MimeType.valueOf("text/javascript;charset=UTF-8"),
			"css", MimeType.valueOf("text/css;charset=UTF-8"), "svg", MimeType.valueOf("image/svg+xml"));

	private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
			+ "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
			+ "require-trusted-types-for 'script'; trusted-types 'none'";

	private static final Map<String, String> HEADERS = Map.of("Content-Security-Policy", POLICY, "X-Frame-Options",
			"DENY", "X-Content-Type-Options", "nosniff", "Referrer-Policy", "same-origin",
			"Cross-Origin-Resource-Policy", "same-origin", "Cache-Control", "no-store");

	/**
	 * The {@code Cache-Control} header of versioned files. It is private, since a shared
	 * cache would serve the files without authentication.
	 */
	private static final String KEEP = "private, max-age=31536000, immutable";

	private static final int FOUND = 302;

	private final SingletonSupplier<ConsoleFiles> files = SingletonSupplier.of(ConsoleFiles::fromClassPath);

	private final ExposedEndpoints endpoints;

	/**
	 * Creates the endpoint.
	 * @param endpoints where the endpoints are, and what they permit
	 */
	public MqttConsoleEndpoint(ExposedEndpoints endpoints) {
		this.endpoints = endpoints;
	}

	/**
	 * Serves the page.
	 * @return 200 with the page
	 */
	@ReadOperation(produces = MimeTypeUtils.ALL_VALUE)
	public WebEndpointResponse<Object> page() {
		// Look the path up, since the application may map this endpoint to a path other
		// than its id.
		String own = this.endpoints.relativePath(ID, ID);
		return EndpointHeaders.respond(WebEndpointResponse.STATUS_OK, HTML, HEADERS,
				this.files.obtain().page(own.isEmpty() ? "." : own));
	}

	/**
	 * Serves a file that the page needs, or the JSON document {@code context}. That
	 * document has the paths of the other endpoints, the operations that they permit, and
	 * the CSRF token. A browser may cache a file that it has requested by its versioned
	 * name.
	 * @param file the segments after the endpoint's path; none after a trailing slash
	 * @return 200 with the file, 302 to the page after a trailing slash, otherwise 404
	 */
	@ReadOperation(produces = MimeTypeUtils.ALL_VALUE)
	public WebEndpointResponse<Object> file(@Selector(match = Selector.Match.ALL_REMAINING) String... file) {
		if (file.length == 0) {
			// The redirect is relative, so that it also works behind a reverse proxy.
			return EndpointHeaders.respond(FOUND, HTML,
					headersWith("Location", "../" + this.endpoints.relativePath(ID, ID)), "");
		}
		String name = String.join("/", file);
		if ("context".equals(name)) {
			return new WebEndpointResponse<>((CsrfHeader.Recipient) this::context);
		}
		ConsoleFiles.File found = this.files.obtain().find(name);
		if (found == null) {
			return Responses.notFound();
		}
		return EndpointHeaders.respond(WebEndpointResponse.STATUS_OK,
				Objects.requireNonNull(TYPES.get(found.extension())),
				found.immutable() ? headersWith("Cache-Control", KEEP) : HEADERS, found.content());
	}

	private static Map<String, String> headersWith(String name, String value) {
		Map<String, String> headers = new HashMap<>(HEADERS);
		headers.put(name, value);
		return headers;
	}

	private WebEndpointResponse<Object> context(@Nullable CsrfHeader csrf) {
		Map<String, @Nullable Object> context = new LinkedHashMap<>();
		ExposedEndpoints.OPERATED.forEach((id) -> context.put(id, describe(id)));
		context.put("csrf", (csrf != null)
				? Map.of("header", csrf.name(), "token", csrf.token(), "sent", csrf.sent().name()) : null);
		return EndpointHeaders.respond(WebEndpointResponse.STATUS_OK, MimeTypeUtils.APPLICATION_JSON, HEADERS,
				JsonWriter.standard().writeToString(context));
	}

	private Map<String, @Nullable Object> describe(String id) {
		boolean writable = this.endpoints.isWritable(id);
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("path", this.endpoints.isExposed(id) ? this.endpoints.relativePath(ID, id) : null);
		described.put("writable", writable);
		described.put("remedy", writable ? null : this.endpoints.remedy(id));
		return described;
	}

	/**
	 * Registers native-image hints for the console's files, and for the Spring Security
	 * fields that {@link CsrfHeader} reads by reflection.
	 */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.resources().registerPattern(ConsoleFiles.FOLDER + "*");
			for (String filter : new String[] { "org.springframework.security.web.csrf.CsrfFilter",
					"org.springframework.security.web.server.csrf.CsrfWebFilter" }) {
				hints.reflection()
					.registerTypeIfPresent(classLoader, filter, (type) -> type.withField(CsrfHeader.HANDLER_FIELD));
			}
		}

	}

}
