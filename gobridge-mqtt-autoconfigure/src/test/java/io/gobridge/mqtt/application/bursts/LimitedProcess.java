package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

/**
 * Starts a JVM under Linux's limit of processes, {@code RLIMIT_NPROC}. That limit counts
 * all threads of a user and does not bind root, so the JVM gets a user id of its own.
 */
final class LimitedProcess {

	private final int limit;

	/** Derived from a port, since no two test JVMs get the same one. */
	private final int user = 40_000 + Ports.free();

	private final List<String> prefix;

	/** Skips the test where the limit cannot be set. */
	LimitedProcess(int limit) throws InterruptedException {
		this.limit = limit;
		this.prefix = List.of("prlimit", "--nproc=" + limit, "setpriv", "--reuid=" + this.user, "--regid=" + this.user,
				"--clear-groups");
		try {
			run(new ChildJvm().prefix(this.prefix).builder("-version").command());
		}
		catch (IOException ex) {
			abort("A process limit needs root on Linux, util-linux, and a JDK that every user may run: "
					+ ex.getMessage());
		}
	}

	/**
	 * Starts an application, and checks that the limit is in force.
	 * @param folder is given to the user, as the working and temporary directory
	 */
	ChildProcess start(Path folder, Path log, TestApplication application) throws IOException, InterruptedException {
		ChildJvm jvm = new ChildJvm().heap("512m")
			.collector("G1")
			.options("-Djava.io.tmpdir=" + folder, "-Dprocess-limit=" + this.limit)
			.classPath((entries) -> copy(entries, folder))
			.prefix(this.prefix)
			.workingDirectory(folder)
			.log(log);
		run(List.of("chown", "-R", Integer.toString(this.user), folder.toString()));
		ChildProcess process = application.sources(ThreadCount.class).fork(jvm);
		try {
			assertThat(process.line()).as("the threads that the process can start")
				.asInt()
				.isBetween(this.limit / 2, this.limit - 1);
			return process;
		}
		catch (AssertionError ex) {
			process.close();
			throw ex;
		}
	}

	/** The user cannot read the originals, if they are in root's home directory. */
	private static void copy(List<String> classPath, Path folder) {
		for (int i = 0; i < classPath.size(); i++) {
			Path original = Path.of(classPath.get(i));
			Path copy = folder.resolve(i + "-" + original.getFileName());
			try {
				if (Files.exists(original) && !Files.exists(copy)) {
					FileSystemUtils.copyRecursively(original, copy);
				}
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
			classPath.set(i, copy.toString());
		}
	}

	private static void run(List<String> command) throws IOException, InterruptedException {
		Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		if (process.waitFor() != 0) {
			throw new IOException(output);
		}
	}

	/**
	 * Runs in the child. Starts threads until one is refused, but no more than the limit,
	 * and ends them again.
	 */
	private static int countStartableThreads() throws InterruptedException {
		Semaphore end = new Semaphore(0);
		List<Thread> threads = new ArrayList<>();
		try {
			while (threads.size() < Integer.getInteger("process-limit")) {
				Thread thread = new Thread(end::acquireUninterruptibly);
				thread.start();
				threads.add(thread);
			}
		}
		catch (OutOfMemoryError ex) {
			// The operating system has refused a thread.
		}
		end.release(threads.size());
		for (Thread thread : threads) {
			thread.join();
		}
		return threads.size();
	}

	/** Tells the test the count before the application starts threads of its own. */
	static class ThreadCount implements BeanFactoryPostProcessor {

		@Override
		public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
			try {
				ChildApplication.tell(countStartableThreads());
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				throw new IllegalStateException(ex);
			}
		}

	}

}
