package io.gobridge.mqtt.application.console;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends the requests of the web console's page as a browser would: with cookies, and with
 * URLs relative to the page. It also simulates a reverse proxy that removes the prefix
 * {@code /proxied}.
 */
final class PageClient {

	/** The {@code Cache-Control} of a file with a versioned name. */
	static final String KEPT = "private, max-age=31536000, immutable";

	private static final String PREFIX = "/proxied";

	private static final String ACCEPTS_PAGE = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";

	private final CookieManager cookies = new CookieManager();

	private final URI page;

	private final String[] headers;

	/** The headers go with every request. */
	PageClient(URI page, String... headers) {
		this.page = page.resolve(PREFIX + page.getPath());
		this.headers = headers;
	}

	HttpResponse<String> page() throws IOException, InterruptedException {
		return get(this.page.getPath(), ACCEPTS_PAGE);
	}

	/** Returns whether the page's URL with a trailing slash redirects to the page. */
	boolean trailingSlashLeadsToPage() throws IOException, InterruptedException {
		URI withSlash = URI.create(this.page + "/");
		HttpResponse<String> redirect = get(withSlash.getPath(), ACCEPTS_PAGE);
		return redirect.statusCode() == 302
				&& withSlash.resolve(redirect.headers().firstValue("Location").orElseThrow()).equals(this.page);
	}

	/** Returns the URLs of the scripts, style sheets and images that the page links. */
	List<String> links() throws IOException, InterruptedException {
		return Pattern.compile("(?:src|href)=\"([^\"#]+\\.(?:js|css|svg))\"")
			.matcher(page().body())
			.results()
			.map((link) -> link.group(1))
			.toList();
	}

	JsonNode context() throws IOException, InterruptedException {
		String path = this.page.getPath();
		HttpResponse<String> context = get(path.substring(path.lastIndexOf('/') + 1) + "/context", "application/json");
		assertThat(context.statusCode()).isEqualTo(200);
		assertThat(context.headers().allValues("Content-Type")).containsExactly("application/json");
		assertThat(context.headers().allValues("Cache-Control")).containsExactly("no-store");
		return JsonMapper.shared().readTree(context.body());
	}

	/**
	 * Sends an earlier CSRF token to the console's {@code context} resource, and returns
	 * the server's verdict on the token, such as {@code CURRENT} or {@code UNKNOWN}.
	 */
	String fateOf(JsonNode csrf) throws IOException, InterruptedException {
		HttpResponse<String> context = send(request(this.page.getPath() + "/context")
			.header(csrf.path("header").asString(), csrf.path("token").asString()));
		return JsonMapper.shared().readTree(context.body()).at("/csrf/sent").asString();
	}

	HttpResponse<String> get(String url, String accept) throws IOException, InterruptedException {
		return send(request(url).header("Accept", accept));
	}

	int post(String url, String... headers) throws IOException, InterruptedException {
		HttpRequest.Builder request = request(url).POST(BodyPublishers.noBody());
		return send((headers.length > 0) ? request.headers(headers) : request).statusCode();
	}

	private HttpRequest.Builder request(String url) {
		URI resolved = this.page.resolve(url);
		assertThat(resolved.getRawPath()).as("behind the proxy").startsWith(PREFIX + "/");
		HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(resolved.toString().replaceFirst(PREFIX, "")))
			.timeout(Duration.ofMinutes(1));
		return (this.headers.length > 0) ? request.headers(this.headers) : request;
	}

	private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
		// A new client for each request, since the server closes a connection after a
		// request that it has not read in full.
		return HttpClient.newBuilder()
			.version(HttpClient.Version.HTTP_1_1)
			.cookieHandler(this.cookies)
			.build()
			.send(request.build(), BodyHandlers.ofString());
	}

}
