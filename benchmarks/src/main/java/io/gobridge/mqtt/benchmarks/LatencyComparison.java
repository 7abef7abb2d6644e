package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import org.HdrHistogram.Histogram;

/**
 * Compares how long messages take through Mosquitto, at rates that every contender can
 * take: first it finds out how many the slowest takes, then all get a part of that by the
 * clock. The contenders take turns, in an order that is reversed after each round.
 */
final class LatencyComparison {

	private static final int[] PERCENT = { 20, 50, 80 };

	private static final int FIRST_FLOOD = 2000;

	/**
	 * More than are ever on their way: where messages pile up, Mosquitto 2.0 sends more
	 * than it may, and the HiveMQ client ends the connection.
	 */
	private static final int RECEIVE_MAXIMUM = 10_000;

	private final Options options;

	private final int qos;

	private final PrintStream out;

	private final PrintStream progress;

	LatencyComparison(Options options, int qos, PrintStream out, PrintStream progress) {
		this.options = options;
		this.qos = qos;
		this.out = out;
		this.progress = progress;
	}

	/**
	 * Run everything and print a table.
	 * @return whether no contender failed
	 */
	boolean run() throws InterruptedException {
		Workload workload = Workload.readings(this.qos, 1, this.options.payloadSize());
		List<LatencyTrack> tracks = new ArrayList<>();
		try {
			for (Contender contender : this.options.choose(Contenders.timed(), Contender::id)) {
				tracks.add(LatencyTrack.start(contender, workload, RECEIVE_MAXIMUM));
			}
			for (LatencyTrack track : tracks) {
				track.awaitSubscription();
			}
			compare(tracks);
			return true;
		}
		catch (InterruptedException ex) {
			throw ex;
		}
		catch (Exception ex) {
			this.out.println("failed: " + ex);
			return false;
		}
		finally {
			tracks.forEach(this::close);
		}
	}

	private void compare(List<LatencyTrack> tracks) throws Exception {
		double slowest = Double.MAX_VALUE;
		Map<String, Double> speeds = new LinkedHashMap<>();
		for (int half = 0; half < 2; half++) {
			for (LatencyTrack track : tracks) {
				this.progress.println("Warm-up: " + track.id());
				speeds.put(track.id(), warmUp(track));
			}
		}
		for (double speed : speeds.values()) {
			slowest = Math.min(slowest, speed);
		}
		print("%nLatency at QoS %d through Mosquitto, %d bytes, %d runs%n", this.qos, this.options.payloadSize(),
				this.options.runs());
		speeds.forEach((id, speed) -> print("%s takes %,.0f messages/s%n", id, speed));
		print("%n| messages/s | contender | p50 us | p99 us | p99.9 us | longest us | p99 x HiveMQ | p99 x bare-synced | publisher late, p99 us |%n"
				+ "| --- | --- | --- | --- | --- | --- | --- | --- | --- |%n");
		for (int rate : this.options.rates()) {
			compare(tracks, (int) Math.round(100 * rate / slowest), rate);
		}
		for (int percent : this.options.rates().isEmpty() ? PERCENT : new int[0]) {
			compare(tracks, percent, slowest * percent / 100);
		}
		this.out.flush();
	}

	private double warmUp(LatencyTrack track) throws Exception {
		long end = System.nanoTime() + this.options.warmup().toNanos() / 2;
		double speed = track.flood(FIRST_FLOOD);
		while (System.nanoTime() < end) {
			speed = track.flood((int) Math.max(FIRST_FLOOD, speed / 2));
		}
		return speed;
	}

	private void compare(List<LatencyTrack> tracks, int percent, double perSecond) throws Exception {
		int messages = this.options.messages();
		if (messages == 0) {
			messages = (int) (perSecond * this.options.runTime().toNanos() / 1e9);
		}
		// A flood has not warmed up the code for messages that arrive one by one.
		for (LatencyTrack track : tracks) {
			track.time(Math.max(1, (int) (perSecond * this.options.warmup().toNanos() / 1e9)), perSecond,
					new Histogram(3));
		}
		List<Timed> timed = tracks.stream()
			.map((track) -> new Timed(track, new ArrayList<>(), new Histogram(3)))
			.toList();
		List<Timed> order = new ArrayList<>(timed);
		List<Histogram> syncs = new ArrayList<>();
		for (int run = 1; run <= this.options.runs(); run++) {
			for (Timed next : order) {
				this.progress.printf(Locale.ROOT, "%d %%, run %d of %d: %s%n", percent, run, this.options.runs(),
						next.track.id());
				System.gc();
				next.latencies.add(next.track.time(messages, perSecond, next.lateness));
			}
			syncs.add(DiskSync.time(messages, perSecond, this.options.payloadSize()));
			Collections.reverse(order);
		}
		double hiveMq = p99(timed, Contenders.HIVEMQ);
		double bare = p99(timed, "bare-synced");
		for (Timed row : timed) {
			print("| %,.0f (%d %%) | %s | %s | %.2f | %.2f | %,.0f |%n", perSecond, percent, row.track.id(),
					cells(row.latencies), micros(row.latencies, 99) / hiveMq, micros(row.latencies, 99) / bare,
					micros(List.of(row.lateness), 99));
		}
		print("| %,.0f (%d %%) | the disk's own sync | %s | | | |%n", perSecond, percent, cells(syncs));
	}

	private static double p99(List<Timed> timed, String id) {
		return timed.stream()
			.filter((candidate) -> candidate.track.id().equals(id))
			.mapToDouble((found) -> micros(found.latencies, 99))
			.findFirst()
			.orElse(Double.NaN);
	}

	private static String cells(List<Histogram> times) {
		return String.format(Locale.ROOT, "%,.0f | %,.0f | %,.0f | %,.0f", micros(times, 50), micros(times, 99),
				micros(times, 99.9), times.stream().mapToLong(Histogram::getMaxValue).max().orElseThrow() / 1e3);
	}

	/**
	 * Returns the median of the rounds' percentiles. Over all rounds together, one stall
	 * of the disk would decide the result of whichever contender it hits.
	 */
	private static double micros(List<Histogram> rounds, double percentile) {
		return Spread.of(rounds.stream().mapToDouble((round) -> round.getValueAtPercentile(percentile) / 1e3).toArray())
			.median();
	}

	private void print(String format, Object... arguments) {
		this.out.printf(Locale.ROOT, format, arguments);
	}

	private void close(LatencyTrack track) {
		try {
			track.close();
		}
		catch (IOException ex) {
			this.progress.println(ex);
		}
	}

	/**
	 * A contender and what it took for the messages of one rate.
	 */
	private record Timed(LatencyTrack track, List<Histogram> latencies, Histogram lateness) {
	}

}
