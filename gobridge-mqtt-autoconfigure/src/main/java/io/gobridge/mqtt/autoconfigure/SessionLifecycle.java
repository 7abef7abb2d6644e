package io.gobridge.mqtt.autoconfigure;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.engine.EmbeddedStores;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.engine.inventory.StoreAssignment;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Starts and stops one side of all sessions with the context: consuming or publishing.
 */
final class SessionLifecycle implements SmartLifecycle {

	private final SessionEngines engines;

	private final int phase;

	private final Runnable start;

	private final Supplier<CompletableFuture<Void>> stop;

	private volatile boolean running;

	private SessionLifecycle(SessionEngines engines, int phase, Runnable start,
			Supplier<CompletableFuture<Void>> stop) {
		this.engines = engines;
		this.phase = phase;
		this.start = start;
		this.stop = stop;
	}

	/**
	 * Connects after everything else has started, and ends the handlers before anything
	 * else stops: routing is complete before CONNECT is sent, and handlers have what they
	 * need until they are done. The connections stay up for publishing.
	 */
	static SessionLifecycle consuming(SessionEngines engines, int phase) {
		return new SessionLifecycle(engines, phase, engines::start, engines::quiesce);
	}

	/**
	 * Accepts publishes before anything that may publish starts, and disconnects after it
	 * has stopped: web server, listener containers, schedulers and our own handlers.
	 * <p>
	 * A context that closes then frees the directories of the sessions that kept
	 * receiving: their successor must not wait until the beans are destroyed. One that is
	 * only stopped or paused keeps its stores.
	 */
	static SessionLifecycle publishing(SessionEngines engines, int phase, SessionStores stores,
			ConfigurableApplicationContext context) {
		return new SessionLifecycle(engines, phase, engines::openPublishing,
				() -> context.isClosed() ? engines.stop((directory) -> close(stores, directory)) : engines.stop());
	}

	private static void close(SessionStores stores, Path directory) {
		stores.assignments()
			.stream()
			.map(StoreAssignment::directory)
			.filter((use) -> use.path().equals(directory))
			.forEach(EmbeddedStores.Use::close);
	}

	@Override
	public void start() {
		if (!this.running) {
			this.start.run();
			this.running = true;
		}
	}

	@Override
	public void stop() {
		SessionEngine.await(beginStop());
	}

	@Override
	public void stop(Runnable callback) {
		beginStop().thenRun(callback);
	}

	private CompletableFuture<Void> beginStop() {
		this.running = false;
		this.engines.all().forEach((engine) -> engine.router().contextStops());
		return this.stop.get();
	}

	@Override
	public boolean isAutoStartup() {
		return this.engines.isAutoStartup();
	}

	@Override
	public boolean isRunning() {
		return this.running || this.engines.isStartedByHand();
	}

	@Override
	public int getPhase() {
		return this.phase;
	}

}
