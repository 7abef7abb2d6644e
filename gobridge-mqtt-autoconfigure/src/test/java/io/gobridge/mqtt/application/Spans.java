package io.gobridge.mqtt.application;

import java.util.List;
import java.util.function.Predicate;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import org.awaitility.Awaitility;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The spans that an application with OpenTelemetry has ended; to be imported by it.
 */
public final class Spans {

	private final InMemorySpanExporter exporter = InMemorySpanExporter.create();

	@Bean
	public SpanProcessor spanProcessor() {
		return SimpleSpanProcessor.create(this.exporter);
	}

	public List<SpanData> all() {
		return this.exporter.getFinishedSpanItems();
	}

	public List<SpanData> all(SpanKind kind) {
		return all().stream().filter((span) -> span.getKind() == kind).toList();
	}

	/**
	 * The only span of its kind that fits, once it has ended.
	 */
	public SpanData await(String what, Predicate<SpanData> condition) {
		List<SpanData> found = Awaitility.await(what)
			.until(() -> all().stream().filter(condition).toList(), (spans) -> !spans.isEmpty());
		assertThat(found).as(what).hasSize(1);
		return found.get(0);
	}

	/** The receive span of a route. */
	public SpanData received(String route) {
		return await("receive of " + route, (span) -> span.getName().equals(route + " receive"));
	}

	/** The publish span of a topic. */
	public SpanData published(String topic) {
		return await("publish to " + topic, (span) -> span.getKind() == SpanKind.PRODUCER
				&& topic.equals(value(span, "messaging.destination.name")));
	}

	public static String value(SpanData span, String key) {
		return String.valueOf(span.getAttributes().get(AttributeKey.stringKey(key)));
	}

	/** What a span is in a header. */
	public static String traceparent(SpanData span) {
		return "00-" + span.getTraceId() + "-" + span.getSpanId() + "-01";
	}

	public static void assertParent(SpanData child, SpanData parent) {
		assertThat(child.getTraceId()).as("trace of " + child.getName()).isEqualTo(parent.getTraceId());
		assertThat(child.getParentSpanId()).as("parent of " + child.getName()).isEqualTo(parent.getSpanId());
	}

}
