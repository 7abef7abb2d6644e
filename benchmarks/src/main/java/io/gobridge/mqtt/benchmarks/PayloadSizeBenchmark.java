package io.gobridge.mqtt.benchmarks;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.HandlerMethodSettings;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteHandler;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import io.gobridge.mqtt.route.method.Settled;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.convert.ApplicationConversionService;

/**
 * Compares a route's conversion with plain Jackson, for payloads of several sizes. A
 * payload is a list of readings, filled up to its size by the name of the site.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class PayloadSizeBenchmark {

	@Param({ "128", "10240", "1048576" })
	public int bytes = 128;

	@Param
	public Target target = Target.RECORD;

	private final JsonMapper mapper = JsonMapper.builder().build();

	private ObjectReader reader = this.mapper.reader();

	private MqttRouteHandler handler = (delivery, acknowledgment) -> null;

	private MqttDelivery delivery = new Delivery(new byte[0]);

	private @Nullable Object value;

	@Setup
	public void register() {
		HandlerMethodSettings settings = new HandlerMethodSettings(ApplicationConversionService.getSharedInstance(),
				List.of(), new JsonPayloadFormat(this.mapper), List.of(), null, null);
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("main"), "main", () -> settings);
		registry.register(MqttRouteDefinition.builder("readings")
			.topic("meters/{meter}")
			.handler(this.target.type, (payload, context) -> this.value = payload)
			.build());
		this.handler = registry.routes("main").get(0).definition().handler();
		this.reader = this.mapper.readerFor(this.target.type);
		this.delivery = new Delivery(payload(this.bytes));
	}

	@Benchmark
	public @Nullable Object route() throws Exception {
		this.handler.handle(this.delivery, Settled.INSTANCE);
		return this.value;
	}

	@Benchmark
	public Object jackson() {
		return this.reader.readValue(this.delivery.payload());
	}

	private static byte[] payload(int size) {
		String middle = "],'site':'";
		String end = "'}";
		StringBuilder json = new StringBuilder("{'readings':[").append(reading(0));
		for (int id = 1; json.length() + 1 + reading(id).length() + middle.length() + end.length() <= size; id++) {
			json.append(',').append(reading(id));
		}
		json.append(middle);
		json.append("x".repeat(size - json.length() - end.length())).append(end);
		return json.toString().replace('\'', '"').getBytes(StandardCharsets.UTF_8);
	}

	private static String reading(int id) {
		return "{'id':" + id + ",'at':" + (1772359200 + id)
				+ ",'room':'kitchen','celsius':21.5,'battery':87,'open':true,'power':'ON'}";
	}

	/** The kind of class that the payload is converted to. */
	public enum Target {

		/** Records. */
		RECORD(Report.class),

		/** Classes with public fields. */
		CLASS(ReportBean.class);

		private final Class<?> type;

		Target(Class<?> type) {
			this.type = type;
		}

	}

	enum Power {

		ON, OFF

	}

	record Report(List<Reading> readings, String site) {
	}

	record Reading(long id, Instant at, String room, double celsius, int battery, boolean open, Power power) {
	}

	static class ReportBean {

		public @Nullable List<ReadingBean> readings;

		public @Nullable String site;

	}

	static class ReadingBean {

		public long id;

		public @Nullable Instant at;

		public @Nullable String room;

		public double celsius;

		public int battery;

		public boolean open;

		public @Nullable Power power;

	}

	private record Delivery(String topic, byte[] payload, int qos, boolean retained, boolean duplicate,
			@Nullable String contentType, @Nullable String responseTopic, byte @Nullable [] correlationData,
			@Nullable Duration messageExpiry, boolean payloadIsUtf8, UserProperties userProperties,
			List<Integer> subscriptionIdentifiers, String session, Instant receivedAt) implements MqttDelivery {

		Delivery(byte[] payload) {
			this("meters/4711", payload, 1, false, false, null, null, null, null, false, UserProperties.empty(),
					List.of(), "main", Instant.EPOCH);
		}

	}

}
