package io.gobridge.mqtt.actuate;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.application.console.WebStack;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.transport.RequestReplyReceiverContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.core.io.InputStreamResource;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

/**
 * Tests streamed exports over HTTP, in an application with a catch-all exception handler.
 */
@Timeout(300)
class EndpointHeadersTests {

	private static final String LINE = "x".repeat(9_999);

	@TempDir
	Path store;

	@Test
	void javaCallersGetAStreamThatFetchesNothingWhenClosed() throws IOException {
		ExportEndpoint endpoint = new ExportEndpoint();
		try (InputStream export = ((InputStreamResource) endpoint.export(1_000, "end").getBody()).getInputStream()) {
			assertThat(export.read()).isEqualTo('x');
		}
		assertThat(endpoint.fetched).hasValue(1);
	}

	@Test
	void anEmptyLineDoesNotEndAnExport() throws IOException {
		List<InputStream> lines = List.of(InputStream.nullInputStream(), new ByteArrayInputStream(new byte[] { -1 }));
		assertThat(new ExportStream(Collections.enumeration(lines), InputStream.nullInputStream()).read())
			.isEqualTo(255);
	}

	@Tag("slow")
	@ParameterizedTest
	@EnumSource
	void streamsOnTheMainPort(WebStack stack) {
		AtomicInteger ended = new AtomicInteger();
		stack.runner(this.store)
			.withBean(ObservationHandler.class, () -> new EndedRequestCounter(ended))
			.withUserConfiguration(ExportEndpoint.class, CatchAll.class)
			.withPropertyValues("management.endpoints.web.exposure.include=mqttexport")
			.run((context) -> {
				URI exports = WebStack.url(context, "/actuator/mqttexport/");
				ExportEndpoint endpoint = context.getBean(ExportEndpoint.class);
				// The export has ten terabytes, so its first line only arrives if the
				// response is streamed.
				try (InputStream export = get(exports.resolve("1000000000/end")).body()) {
					assertThat(new BufferedReader(new InputStreamReader(export, StandardCharsets.UTF_8)).readLine())
						.isEqualTo(LINE);
				}
				await().untilAtomic(ended, (count) -> assertThat(count).isOne());
				assertThat(endpoint.fetched).hasValueLessThan(100_000);
				sendsHeadersAndFailures(exports, endpoint);
			});
	}

	@Tag("slow")
	@ParameterizedTest
	@EnumSource
	void streamsOnAManagementPort(WebStack stack) {
		stack.runnerWithManagementPort(this.store)
			.withUserConfiguration(ExportEndpoint.class, CatchAll.class)
			.withPropertyValues("management.endpoints.web.exposure.include=mqttexport")
			.run((context) -> sendsHeadersAndFailures(WebStack.url(context, "/actuator/mqttexport/"),
					context.getBean(ExportEndpoint.class)));
	}

	private static void sendsHeadersAndFailures(URI exports, ExportEndpoint endpoint) throws Exception {
		for (int lines : new int[] { 0, 300 }) {
			HttpResponse<InputStream> whole = get(exports.resolve(lines + "/end"));
			assertThat(whole.statusCode()).isEqualTo(200);
			assertThat(whole.headers().allValues("GoBridge-Values")).containsExactly("masked");
			assertThat(whole.headers().allValues("Content-Type")).containsExactly("application/x-ndjson");
			assertThat(whole.body().readAllBytes()).hasSize(lines * 10_000);
		}
		for (String failure : List.of("store", "bug")) {
			assertThatIOException().as(failure)
				.isThrownBy(() -> get(exports.resolve("300/" + failure)).body().readAllBytes());
		}
		assertThat(get(exports.resolve("0/store")).statusCode()).as("before the first byte").isEqualTo(500);
		assertThat(endpoint.blockedEventLoop).isFalse();
	}

	private static HttpResponse<InputStream> get(URI url) throws IOException, InterruptedException {
		return HttpClient.newBuilder()
			.version(HttpClient.Version.HTTP_1_1)
			.build()
			.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofInputStream());
	}

	@WebEndpoint(id = "mqttexport")
	static class ExportEndpoint {

		final AtomicInteger fetched = new AtomicInteger();

		final AtomicBoolean blockedEventLoop = new AtomicBoolean();

		@ReadOperation
		WebEndpointResponse<Object> export(@Selector int lines, @Selector String then) {
			return EndpointHeaders.export(new Enumeration<InputStream>() {

				private int left = lines;

				@Override
				public boolean hasMoreElements() {
					if (this.left == 0 && !"end".equals(then)) {
						throw "bug".equals(then) ? new NullPointerException() : new IllegalStateException(then);
					}
					return this.left > 0;
				}

				@Override
				public InputStream nextElement() {
					this.left--;
					ExportEndpoint.this.fetched.incrementAndGet();
					ExportEndpoint.this.blockedEventLoop.compareAndSet(false, Schedulers.isInNonBlockingThread());
					return new ByteArrayInputStream((LINE + "\n").getBytes(StandardCharsets.UTF_8));
				}

			}, false);
		}

	}

	@RestControllerAdvice
	static class CatchAll {

		@ExceptionHandler
		ResponseEntity<String> handle(Exception failure) {
			return ResponseEntity.internalServerError().body("Sorry");
		}

	}

	private record EndedRequestCounter(AtomicInteger ended) implements ObservationHandler<Observation.Context> {

		@Override
		public boolean supportsContext(Observation.Context context) {
			return context instanceof RequestReplyReceiverContext;
		}

		@Override
		public void onStop(Observation.Context context) {
			this.ended.incrementAndGet();
		}

	}

}
