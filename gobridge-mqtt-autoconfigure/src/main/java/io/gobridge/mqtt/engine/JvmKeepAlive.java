package io.gobridge.mqtt.engine;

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
			Thread thread = Threads.daemon("gobridge-mqtt-keep-alive", null, this::awaitClose);
			thread.setDaemon(false);
			thread.start();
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
