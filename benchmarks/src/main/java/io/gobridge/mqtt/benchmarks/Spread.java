package io.gobridge.mqtt.benchmarks;

import java.util.Arrays;

/**
 * The median and the range of some measurements.
 *
 * @param median the middle value, or the mean of the two in the middle
 * @param min the lowest
 * @param max the highest
 */
record Spread(double median, double min, double max) {

	static Spread of(double[] values) {
		double[] sorted = Arrays.stream(values).sorted().toArray();
		int last = sorted.length - 1;
		return new Spread((sorted[last / 2] + sorted[(last + 1) / 2]) / 2, sorted[0], sorted[last]);
	}

}
