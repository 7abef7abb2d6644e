package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import org.springframework.util.function.ThrowingConsumer;

/**
 * The options, database and output that the parts of the end-to-end benchmark share.
 *
 * @param options what to run
 * @param database the one PostgreSQL server
 * @param directory holds the stores and logs
 * @param out receives the results, as Markdown
 * @param progress receives everything else
 */
record Testbed(EndToEndOptions options, PostgreSql database, Path directory, PrintStream out, PrintStream progress) {

	Path newDirectory(String name) throws IOException {
		return Files.createTempDirectory(this.directory, name + "-");
	}

	/**
	 * Starts an application for each setup that the options select, runs the action with
	 * them, and stops them. Does nothing if no setup is selected.
	 */
	void deploy(List<Setup> setups, List<String> jvmArguments, ThrowingConsumer<List<Deployment>> action)
			throws Exception {
		List<Deployment> deployments = new ArrayList<>();
		try {
			for (Setup setup : setups) {
				if (this.options.includes(setup.nameInOptions())) {
					deployments.add(new Deployment(this, setup, jvmArguments.toArray(String[]::new)));
				}
			}
			if (deployments.isEmpty()) {
				return;
			}
			note("Starting %d application(s)", deployments.size());
			Await.all(deployments, (deployment) -> deployment.awaitReady(Ingest.ROW));
			action.acceptWithException(deployments);
		}
		finally {
			Await.all(deployments, Deployment::close);
		}
	}

	void print(String format, Object... arguments) {
		this.out.println(String.format(Locale.ROOT, format, arguments));
		this.out.flush();
	}

	/** Prints a table, unless it has no rows. */
	void printTable(String title, String columns, List<String> rows) {
		if (!rows.isEmpty()) {
			String header = "| " + columns + " |";
			print("%n**%s**%n%n%s%n%s", title, header, header.replaceAll("[^|]+", "---"));
			rows.forEach((row) -> print("%s", row));
		}
	}

	void note(String format, Object... arguments) {
		this.progress.printf(Locale.ROOT, "%tT %s%n", LocalTime.now(), String.format(Locale.ROOT, format, arguments));
	}

}
