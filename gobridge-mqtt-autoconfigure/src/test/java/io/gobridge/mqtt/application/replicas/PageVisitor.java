package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.harness.ChildProcess;

/** Keeps loading the web page of a {@link BusyApplication}. */
final class PageVisitor implements AutoCloseable {

	private static final int PATIENCE_MILLIS = 2_000;

	private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

	private final AtomicInteger failures = new AtomicInteger();

	private volatile URI page;

	PageVisitor(ChildProcess process) {
		moveTo(process);
		this.timer.scheduleWithFixedDelay(this::visit, 0, 200, TimeUnit.MILLISECONDS);
	}

	void moveTo(ChildProcess process) {
		this.page = URI.create("http://127.0.0.1:" + process.ask("page port"));
	}

	/** Counts the visits so far that failed or timed out. */
	int failures() {
		return this.failures.get();
	}

	private void visit() {
		try {
			HttpURLConnection request = (HttpURLConnection) this.page.toURL().openConnection(Proxy.NO_PROXY);
			request.setReadTimeout(PATIENCE_MILLIS);
			request.getInputStream().close();
		}
		catch (IOException ex) {
			this.failures.incrementAndGet();
		}
	}

	@Override
	public void close() {
		this.timer.shutdownNow();
	}

}
