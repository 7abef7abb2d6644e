package io.gobridge.mqtt.benchmarks;

import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

import com.hivemq.client.mqtt.MqttClient;
import io.gobridge.mqtt.benchmarks.EndToEndOptions.Part;

import org.springframework.integration.mqtt.inbound.Mqttv5PahoMessageDrivenChannelAdapter;
import org.springframework.util.FileSystemUtils;
import org.springframework.util.function.ThrowingConsumer;

/**
 * The benchmark from Mosquitto to PostgreSQL. It starts both servers, and prints its
 * results as Markdown. The options are described in {@code README.md}.
 */
@SuppressWarnings("removal")
final class EndToEnd {

	private EndToEnd() {
	}

	public static void main(String[] args) {
		exitAfter(() -> run(EndToEndOptions.from(System.getProperties()), System.out, System.err));
	}

	static void exitAfter(Benchmark benchmark) {
		try {
			benchmark.run();
			System.exit(0);
		}
		catch (Exception ex) {
			// Exits explicitly, since the clients' threads would keep the JVM alive.
			ex.printStackTrace(System.err);
			System.exit(1);
		}
	}

	static void run(EndToEndOptions options, PrintStream out, PrintStream progress) throws Exception {
		withTestbed(options, out, progress, EndToEnd::runParts);
	}

	static void withTestbed(EndToEndOptions options, PrintStream out, PrintStream progress,
			ThrowingConsumer<Testbed> parts) throws Exception {
		Mosquitto.command();
		Path directory = Files.createTempDirectory("gobridge-end-to-end");
		try (PostgreSql database = new PostgreSql()) {
			Testbed testbed = new Testbed(options, database, directory, out, progress);
			testbed.note("Logs and stores are in %s", directory);
			testbed.print("Java %s, PostgreSQL %s, %d processors", Runtime.version(), database.version(),
					Runtime.getRuntime().availableProcessors());
			testbed.print("%s, %s", SideBySide.jar(Mqttv5PahoMessageDrivenChannelAdapter.class),
					SideBySide.jar(MqttClient.class));
			parts.acceptWithException(testbed);
			testbed.note("Done");
		}
		if (!options.keep()) {
			FileSystemUtils.deleteRecursively(directory);
		}
	}

	private static void runParts(Testbed testbed) throws Exception {
		EndToEndOptions options = testbed.options();
		new EventComparison(testbed).run();
		if (options.parts().contains(Part.AT_ONCE)) {
			new AtOnceComparison(testbed).run();
		}
		new RolloutComparison(testbed).run();
		new BrokenDeviceComparison(testbed).run();
		new ReplicaComparison(testbed).run();
		if (options.parts().contains(Part.CONSOLES)) {
			new OperatorComparison(testbed).run();
		}
		new RateComparison(testbed).run();
		new DistanceComparison(testbed).run();
		if (options.parts().contains(Part.KEYS)) {
			new KeyComparison(testbed).run();
		}
		if (options.parts().contains(Part.ROUTES)) {
			new RouteCountComparison(testbed).run();
		}
		if (options.parts().contains(Part.SESSIONS)) {
			new SessionCountComparison(testbed).run();
		}
		if (options.parts().contains(Part.BUSY_ROUTES)) {
			new BusyRoutesComparison(testbed).run();
		}
		if (options.parts().contains(Part.BUSY_SESSION)) {
			new BusySessionComparison(testbed).run();
		}
		if (options.parts().contains(Part.BACKLOG)) {
			new BacklogRun(testbed, Setup.INBOX).run();
			new BacklogRun(testbed, Setup.PRESET).run();
		}
		if (options.parts().contains(Part.RETENTION)) {
			new RetentionComparison(testbed).run();
		}
		if (options.parts().contains(Part.BULK)) {
			new BulkComparison(testbed).run();
		}
		if (options.parts().contains(Part.SLOW_SYNC)) {
			new SlowSyncComparison(testbed).run();
		}
	}

	interface Benchmark {

		void run() throws Exception;

	}

}
