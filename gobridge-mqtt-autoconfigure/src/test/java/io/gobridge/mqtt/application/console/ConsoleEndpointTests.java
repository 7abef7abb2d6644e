package io.gobridge.mqtt.application.console;

import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the web console's files and its {@code context} resource are served,
 * wherever the endpoints are mapped.
 */
@Timeout(300)
@Tag("slow")
@Tag("promise")
class ConsoleEndpointTests {

	private static final Map<String, String> ACCEPTED = Map.of("js", "*/*", "css", "text/css,*/*;q=0.1", "svg",
			"image/avif,image/webp,image/apng,image/svg+xml,image/*,*/*;q=0.8");

	private static final Map<String, String> SENT = Map.of("js", "text/javascript;charset=UTF-8", "css",
			"text/css;charset=UTF-8", "svg", "image/svg+xml");

	@TempDir
	Path store;

	@ParameterizedTest
	@EnumSource
	void servesThePageWhereverItIsMapped(WebStack stack) {
		stack.runner(this.store)
			.withPropertyValues("server.servlet.context-path=/app", "spring.webflux.base-path=/app",
					"management.endpoints.web.base-path=/",
					"management.endpoints.web.exposure.include=mqtt,mqttconsole",
					"management.endpoints.web.path-mapping.mqttconsole=ui/on-call",
					"management.endpoints.web.path-mapping.mqtt=api/broker",
					"management.endpoint.mqttconsole.cache.time-to-live=1h",
					"management.endpoints.access.max-permitted=READ_ONLY")
			.run((context) -> {
				PageClient client = new PageClient(WebStack.url(context, "/app/ui/on-call"));
				assertServed(client.page(), "text/html;charset=UTF-8", "no-store");
				assertThat(client.trailingSlashLeadsToPage()).isTrue();
				assertThat(client.links()).isNotEmpty();
				for (String link : client.links()) {
					assertThat(client.get(link, "*/*").statusCode()).as(link).isEqualTo(200);
				}
				servesEveryFile(client);
				servesNothingElse(client);

				JsonNode described = client.context();
				assertThat(described.path("csrf").isNull()).isTrue();
				assertThat(client.get(described.at("/mqtt/path").asString(), "*/*").body()).contains("operated");
				assertThat(described.at("/mqtt/writable").asBoolean()).isFalse();
				assertThat(described.at("/mqtt/remedy").asString())
					.isEqualTo("Set management.endpoints.access.max-permitted=unrestricted");
				assertThat(described.at("/mqttdeadletters/path").isNull()).isTrue();
				assertThat(described.at("/mqttdeadletters/remedy").asString())
					.startsWith("Add mqttdeadletters to management.endpoints.web.exposure.include, and set");
			});
	}

	private static void servesEveryFile(PageClient client) throws Exception {
		Resource[] files = new PathMatchingResourcePatternResolver()
			.getResources("classpath*:io/gobridge/mqtt/actuate/console/*");
		assertThat(files).hasSizeGreaterThan(1);
		String version = client.links().get(0).split("\\.")[1];
		for (Resource file : files) {
			if (!"index.html".equals(file.getFilename())) {
				String extension = StringUtils.getFilenameExtension(file.getFilename());
				HttpResponse<String> response = client.get("on-call/" + file.getFilename(), ACCEPTED.get(extension));
				assertServed(response, SENT.get(extension), "no-store");
				assertServed(client.get("on-call/" + file.getFilename().replace(".", "." + version + "."),
						ACCEPTED.get(extension)), SENT.get(extension), PageClient.KEPT);
				assertThat(response.body()).as(file.getFilename()).doesNotContainPattern("[\"'`]mqttconsole/");
			}
		}
	}

	private static void servesNothingElse(PageClient client) throws Exception {
		for (String name : List.of("missing.js", "index.html", "console", "a/console.js", "context/more",
				"%2e%2e/MqttEndpoint.class", "..%2fMqttEndpoint.class", ".js")) {
			assertThat(client.get("on-call/" + name, "*/*").statusCode()).as(name).isIn(400, 404);
		}
		assertThat(client.post("on-call/context")).isEqualTo(405);
	}

	private static void assertServed(HttpResponse<String> response, String type, String caching) {
		assertThat(response.statusCode()).as("%s", response.uri()).isEqualTo(200);
		assertThat(response.body()).isNotEmpty();
		HttpHeaders headers = response.headers();
		assertThat(headers.allValues("Content-Type")).containsExactly(type);
		assertThat(headers.firstValue("Content-Security-Policy").orElseThrow())
			.contains("default-src 'none'", "script-src 'self';", "frame-ancestors 'none'", "base-uri 'none'",
					"form-action 'none'", "require-trusted-types-for 'script'")
			.doesNotContain("unsafe", "*", ":");
		assertThat(headers.allValues("X-Frame-Options")).containsExactly("DENY");
		assertThat(headers.allValues("X-Content-Type-Options")).containsExactly("nosniff");
		assertThat(headers.allValues("Referrer-Policy")).containsExactly("same-origin");
		assertThat(headers.allValues("Cache-Control")).containsExactly(caching);
	}

}
