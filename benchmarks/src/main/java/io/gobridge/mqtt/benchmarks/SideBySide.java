package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.CodeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;

import com.hivemq.client.mqtt.MqttClient;
import io.gobridge.mqtt.benchmarks.ResultTable.Yardstick;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;

import org.springframework.boot.SpringApplication;
import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;

/**
 * Runs every contender against a {@link Firehose} or, where messages are published, a
 * {@link Drain} of its own in one process and prints a table for each QoS. All are
 * connected and warmed up before the first is measured, and they are measured in turn,
 * one run of each before the second run of any, so that a disturbance of the machine does
 * not hit one of them alone. The options are described in {@code README.md}.
 */
@SuppressWarnings("removal")
final class SideBySide {

	private final Options options;

	private final PrintStream out;

	private final PrintStream progress;

	SideBySide(Options options, PrintStream out, PrintStream progress) {
		this.options = options;
		this.out = out;
		this.progress = progress;
	}

	public static void main(String[] args) throws InterruptedException, IOException {
		if (!System.getProperty("bench.baseline", "").isEmpty()) {
			new BaselineComparison(System.getProperties(), System.out).run();
			return;
		}
		boolean complete = new SideBySide(Options.from(System.getProperties()), System.out, System.err).run();
		// Threads that a contender has left behind must not keep the process.
		System.exit(complete ? 0 : 1);
	}

	/**
	 * Run everything.
	 * @return whether no contender failed
	 */
	boolean run() throws InterruptedException {
		// Paho logs here, two lines for every QoS 2 message at the default level.
		Logger.getLogger("").setLevel(Level.WARNING);
		this.out.printf(Locale.ROOT, "Java %s (%s), %s, %d processors%n", Runtime.version(),
				System.getProperty("java.vm.name"), System.getProperty("os.name"),
				Runtime.getRuntime().availableProcessors());
		this.out.printf(Locale.ROOT, "%s, %s, %s, %s%n", jar(MqttAsyncClient.class),
				jar(Mqttv5PahoMessageDrivenChannelAdapter.class), jar(MqttClient.class), jar(SpringApplication.class));
		boolean complete = true;
		for (int qos : this.options.qos()) {
			complete &= (this.options.direction() == Options.Direction.LATENCY)
					? new LatencyComparison(this.options, qos, this.out, this.progress).run() : run(qos);
		}
		return complete;
	}

	private boolean run(int qos) throws InterruptedException {
		Workload workload = Workload.readings(qos, this.options.topics(), this.options.payloadSize());
		if (this.options.direction() == Options.Direction.IN) {
			return receive(workload);
		}
		boolean complete = true;
		for (int threads : this.options.threads()) {
			complete &= publish(workload, threads);
		}
		return complete;
	}

	private boolean receive(Workload workload) throws InterruptedException {
		return run("QoS " + workload.qos(), tracks(workload, 1),
				String.format(Locale.ROOT, "%d bytes, %d topic(s), Receive Maximum %d", this.options.payloadSize(),
						this.options.topics(), this.options.receiveMaximum()),
				new Yardstick(Contenders.SPRING_INTEGRATION_MANUAL, "x SI manual"),
				new Yardstick(Contenders.HIVEMQ, "x HiveMQ"));
	}

	List<Track> tracks(Workload workload, int threads) {
		List<Track> tracks = new ArrayList<>();
		if (this.options.direction() == Options.Direction.IN) {
			for (Contender contender : this.options.choose(Contenders.all(), Contender::id)) {
				tracks.add(new ReceivingTrack(contender, workload, this.options.receiveMaximum()));
			}
			return tracks;
		}
		for (Publisher publisher : this.options.choose(Publishers.all(), Publisher::id)) {
			if (publisher.publishesAt(workload.qos())) {
				tracks.add(new PublishingTrack(publisher, workload, threads));
			}
		}
		return tracks;
	}

	private boolean publish(Workload workload, int threads) throws InterruptedException {
		return run(String.format(Locale.ROOT, "Publishing at QoS %d, %d thread(s)", workload.qos(), threads),
				tracks(workload, threads), this.options.payloadSize() + " bytes",
				new Yardstick(Publishers.SPRING_INTEGRATION_ASYNC, "x SI async"),
				new Yardstick(Publishers.HIVEMQ, "x HiveMQ"));
	}

	private boolean run(String title, List<Track> tracks, String what, Yardstick first, Yardstick second)
			throws InterruptedException {
		List<Result> results;
		try {
			for (Track track : tracks) {
				track.start();
			}
			measure(title, tracks);
			results = tracks.stream().map(Track::result).toList();
		}
		finally {
			for (Track track : tracks) {
				track.stop();
			}
		}
		this.out.printf(Locale.ROOT, "%n%s, %s, median (smallest - largest) of %d runs%n%n%s", title, what,
				this.options.runs(), new ResultTable(results, first, second));
		this.out.flush();
		return results.stream().allMatch(Result::complete);
	}

	void warmUp(String title, List<Track> tracks) throws InterruptedException {
		// Twice, because what the second contender makes the compiler think over again
		// slows the first.
		Duration half = this.options.warmup().dividedBy(2);
		for (int i = 0; i < 2 && !half.isZero(); i++) {
			for (Track track : tracks) {
				this.progress.printf(Locale.ROOT, "%s, warm-up: %s%n", title, track.id());
				track.warmUp(half);
			}
		}
	}

	private void measure(String title, List<Track> tracks) throws InterruptedException {
		warmUp(title, tracks);
		for (int run = 1; run <= this.options.runs(); run++) {
			for (Track track : tracks) {
				int messages = this.options.messages();
				messages = (messages > 0) ? messages : track.messagesIn(this.options.runTime());
				this.progress.printf(Locale.ROOT, "%s, run %d of %d: %s, %,d messages%n", title, run,
						this.options.runs(), track.id(), messages);
				System.gc();
				track.measure(messages);
			}
		}
	}

	static String jar(Class<?> type) {
		CodeSource source = type.getProtectionDomain().getCodeSource();
		return String.valueOf(Path.of(source.getLocation().getPath()).getFileName());
	}

}
