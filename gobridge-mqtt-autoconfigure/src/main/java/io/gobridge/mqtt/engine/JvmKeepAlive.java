package io.gobridge.mqtt.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import io.gobridge.mqtt.runtime.Threads;

import org.springframework.beans.factory.DisposableBean;

/**
 * Keeps the virtual machine alive until the context closes: all threads of the sessions
 * are daemons, so an application that only consumes would end when its main method
 * returns.
 */
public final class JvmKeepAlive implements DisposableBean {

	private final KeepJvmAlive choice;

	private final CountDownLatch closed = new CountDownLatch(1);

	public JvmKeepAlive(KeepJvmAlive choice) {
		this.choice = choice;
	}

	/**
	 * Call it once, while another thread still keeps the virtual machine alive.
	 * @param consuming whether messages may come
	 */
	public void applicationReady(boolean consuming) {
		if (this.choice == KeepJvmAlive.ALWAYS || (this.choice == KeepJvmAlive.AUTO && consuming)) {
			CompletableFuture<Void> running = new CompletableFuture<>();
			Thread thread = Threads.daemon("gobridge-mqtt-keep-alive", null, () -> {
				running.complete(null);
				awaitClose();
			});
			thread.setDaemon(false);
			Threads.start(thread);
			// The start may be delayed, and the caller must not end before it.
			running.join();
		}
	}

	private void awaitClose() {
		while (this.closed.getCount() > 0) {
			try {
				this.closed.await();
			}
			catch (InterruptedException ex) {
				// Only closing the context ends the wait.
			}
		}
	}

	@Override
	public void destroy() {
		this.closed.countDown();
	}

}
