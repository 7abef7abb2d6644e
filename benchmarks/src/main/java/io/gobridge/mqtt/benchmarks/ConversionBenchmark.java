package io.gobridge.mqtt.benchmarks;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.HandlerMethodSettings;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteHandler;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.route.UserProperty;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.route.payload.RouteConversionService;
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
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.GenericConversionService;

/**
 * Measures how long a route takes to convert one valid message and call a handler that
 * does nothing.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class ConversionBenchmark {

	@Param
	public Input input = Input.RECORD;

	private MqttRouteHandler handler = (delivery, acknowledgment) -> null;

	private MqttDelivery delivery = new Delivery(new byte[0]);

	private @Nullable Object value;

	@Setup
	public void register() {
		ConversionService defaults = ApplicationConversionService.getSharedInstance();
		HandlerMethodSettings settings = new HandlerMethodSettings(
				new RouteConversionService(defaults, defaults, GenericConversionService::new,
						GenericConversionService::new, null),
				List.of(), new JsonPayloadFormat(JsonMapper.builder().build()), List.of(), null, null);
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("main"), "main", () -> settings);
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder("readings").topic("meters/{meter}");
		registry.register(((this.input == Input.NAMED) ? route.handler(this, "named")
				: route.handler(this.input.type, (payload, context) -> this.value = payload))
			.build());
		this.handler = registry.routes("main").get(0).definition().handler();
		this.delivery = new Delivery(this.input.payload.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
	}

	@Benchmark
	public @Nullable Object convert() throws Exception {
		this.handler.handle(this.delivery, Settled.INSTANCE);
		return this.value;
	}

	void named(@TopicVariable long meter, @UserProperty Instant sent) {
		this.value = sent;
	}

	/** A payload and its type. */
	public enum Input {

		/** Numbers, text, a boolean and an enum. */
		RECORD(Reading.class, "{'id':4711,'room':'kitchen','celsius':21.5,'battery':87,'open':true,'power':'ON'}"),

		/** The payload of {@link #RECORD}, converted to a class with public fields. */
		CLASS(ReadingBean.class, RECORD.payload),

		/** JSON with four members, of which the target type declares only one. */
		EXTRA_MEMBERS(Press.class, "{'battery':87,'action':'single','linkquality':120,'voltage':3.01}"),

		/** The payload of {@link #RECORD}, with names in other spellings. */
		INEXACT(Reading.class, "{'id':4711,'Room':'kitchen','Celsius':21.5,'Battery':87,'Open':true,'POWER':'ON'}"),

		/** Times with and without an offset. */
		TIMES(Times.class, "{'sent':1772359200,'local':'2026-07-01T07:17:52','date':'2026-07-01T07:17:52-07:00'}"),

		/** A hundred numbers. */
		LIST(Samples.class, "{'values':[" + "1234,".repeat(99) + "1]}"),

		/** The payload of {@link #RECORD}, converted to a map. */
		MAP(Map.class, RECORD.payload),

		/** A number without JSON around it. */
		BARE(Double.class, "21.5"),

		/** A topic variable and a user property. */
		NAMED(String.class, "");

		private final Class<?> type;

		private final String payload;

		Input(Class<?> type, String payload) {
			this.type = type;
			this.payload = payload;
		}

	}

	enum Power {

		ON, OFF

	}

	record Reading(long id, String room, double celsius, int battery, boolean open, Power power) {
	}

	static class ReadingBean {

		public long id;

		public @Nullable String room;

		public double celsius;

		public int battery;

		public boolean open;

		public @Nullable Power power;

	}

	record Press(String action) {
	}

	record Times(Instant sent, LocalDateTime local, Date date) {
	}

	record Samples(List<Integer> values) {
	}

	private record Delivery(String topic, byte[] payload, int qos, boolean retained, boolean duplicate,
			@Nullable String contentType, @Nullable String responseTopic, byte @Nullable [] correlationData,
			@Nullable Duration messageExpiry, boolean payloadIsUtf8, UserProperties userProperties,
			List<Integer> subscriptionIdentifiers, String session, Instant receivedAt) implements MqttDelivery {

		Delivery(byte[] payload) {
			this("meters/4711", payload, 1, false, false, null, null, null, null, false,
					UserProperties.empty().and("sent", "1772359200000"), List.of(), "main", Instant.EPOCH);
		}

	}

}
