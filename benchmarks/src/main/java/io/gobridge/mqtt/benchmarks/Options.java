package io.gobridge.mqtt.benchmarks;

import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;

/**
 * What a side-by-side run is to do, read from properties that begin with {@code bench.}.
 *
 * @param direction whether messages are received, published or timed
 * @param contenders who takes part, by name; a name that ends in {@code *} stands for all
 * that begin so
 * @param qos the QoS levels, one table each
 * @param runs how many measured runs
 * @param messages how many messages in each run; 0 for as many as the contender handles
 * in {@link #runTime}
 * @param runTime how long a run should take where the number of messages is not given
 * @param warmup how long each contender runs before it is measured
 * @param receiveMaximum what every contender announces
 * @param topics through how many topics the messages go in turn
 * @param payloadSize the size of the payload in bytes
 * @param threads how many threads publish, one table each
 * @param rates the messages a second at which latency is measured; empty for shares of
 * what the slowest contender takes
 */
record Options(Direction direction, List<String> contenders, List<Integer> qos, int runs, int messages,
		Duration runTime, Duration warmup, int receiveMaximum, int topics, int payloadSize, List<Integer> threads,
		List<Integer> rates) {

	private static final String PREFIX = "bench.";

	/** Read the options; those that are not given have their default. */
	static Options from(Properties properties) {
		Reader reader = new Reader(properties);
		String messages = reader.text("messages", "auto");
		Direction direction = Direction.valueOf(reader.text("direction", "in").toUpperCase(Locale.ROOT));
		String rates = reader.text("rates", "auto");
		String qos = reader.text("qos", "auto");
		return new Options(direction, List.of(reader.text("contenders", "all").split(",")),
				Reader.numbers(qos.equals("auto") ? direction.qos : qos), reader.number("runs", 5),
				messages.equals("auto") ? 0 : reader.number("messages", 0), reader.seconds("seconds", 2),
				reader.seconds("warmup", 4), reader.number("receive-maximum", 192), reader.number("topics", 1),
				reader.number("payload", 128), Reader.numbers(reader.text("threads", "1,8")),
				rates.equals("auto") ? List.of() : Reader.numbers(rates));
	}

	/** Those that take part, in the order in which they are asked for. */
	<T> List<T> choose(List<T> all, Function<T, String> id) {
		Set<T> chosen = new LinkedHashSet<>();
		for (String name : this.contenders) {
			List<T> matching = all.stream().filter((candidate) -> matches(name, id.apply(candidate))).toList();
			if (matching.isEmpty()) {
				throw new IllegalArgumentException(
						"There is no contender '%s', only %s".formatted(name, all.stream().map(id).toList()));
			}
			chosen.addAll(matching);
		}
		return List.copyOf(chosen);
	}

	private static boolean matches(String name, String id) {
		return name.equals("all") || name.equals(id)
				|| name.endsWith("*") && id.startsWith(name.substring(0, name.length() - 1));
	}

	/** What is measured. */
	enum Direction {

		/** Messages from the server to the client. */
		IN("0,1,2"),

		/** Messages from the client to the server. */
		OUT("0,1"),

		/** How long messages take from a publisher through Mosquitto to the client. */
		LATENCY("1");

		private final String qos;

		Direction(String qos) {
			this.qos = qos;
		}

	}

	record Reader(Properties properties) {

		String text(String name, String fallback) {
			return this.properties.getProperty(PREFIX + name, fallback).strip();
		}

		int number(String name, int fallback) {
			return Integer.parseInt(text(name, Integer.toString(fallback)));
		}

		static List<Integer> numbers(String list) {
			return Arrays.stream(list.split(",")).map(String::strip).map(Integer::valueOf).toList();
		}

		Duration millis(String name, double fallback) {
			return Duration.ofNanos(Math.round(Double.parseDouble(text(name, Double.toString(fallback))) * 1e6));
		}

		Duration seconds(String name, double fallback) {
			return Duration.ofMillis(Math.round(Double.parseDouble(text(name, Double.toString(fallback))) * 1000));
		}

	}

}
