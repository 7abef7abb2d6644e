package io.gobridge.mqtt.benchmarks;

import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.benchmarks.GoBridgeContender.JsonRoute.Reading;
import io.gobridge.mqtt.route.PayloadFormat;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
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

/**
 * Reads a 128-byte payload with {@link JsonPayloadFormat}, which reuses parsers, and with
 * a plain {@link ObjectReader}.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class JsonPayloadBenchmark {

	private final JsonMapper mapper = JsonMapper.builder().build();

	private final PayloadFormat.Decoder decoder = new JsonPayloadFormat(this.mapper).decoder(Reading.class);

	private final ObjectReader reader = this.mapper.readerFor(Reading.class);

	private final byte[] payload = Workload.readings(1, 1, 128).payload();

	/**
	 * The workload pads its payload after the object. Only the format trims that without
	 * parsing it, so the same padding is also measured inside the object.
	 */
	@Param({ "after", "inside" })
	private String padding = "after";

	/**
	 * Places the padding.
	 */
	@Setup
	public void prepare() {
		if (this.padding.equals("inside")) {
			for (int i = 0; i < this.payload.length; i++) {
				if (this.payload[i] == '}') {
					this.payload[i] = ' ';
				}
			}
			this.payload[this.payload.length - 1] = '}';
		}
	}

	/**
	 * Reads as a route does.
	 * @return the reading
	 * @throws Exception if the payload cannot be read
	 */
	@Benchmark
	public @Nullable Object payloadFormat() throws Exception {
		return this.decoder.decode(this.payload);
	}

	/**
	 * Reads with a new parser.
	 * @return the reading
	 */
	@Benchmark
	public Object objectReader() {
		return this.reader.readValue(this.payload);
	}

}
