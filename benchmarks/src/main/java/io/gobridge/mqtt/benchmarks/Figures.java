package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Collects the values of repeated measures, and prints their medians. */
final class Figures {

	private final Map<String, List<Double>> values = new LinkedHashMap<>();

	void add(String measure, Deployment deployment, double value) {
		this.values.computeIfAbsent(measure + " | `" + deployment.setup().name() + "`", (absent) -> new ArrayList<>())
			.add(value);
	}

	void print(Testbed testbed, String title) {
		List<String> rows = new ArrayList<>();
		this.values.forEach((name, values) -> {
			Spread spread = Spread.of(values.stream().mapToDouble(Double::doubleValue).toArray());
			rows.add(String.format(Locale.ROOT, "| %s | %,.3f | %,.3f–%,.3f |", name, spread.median(), spread.min(),
					spread.max()));
		});
		testbed.printTable(title, "Measure | Client | Median | Range", rows);
	}

}
