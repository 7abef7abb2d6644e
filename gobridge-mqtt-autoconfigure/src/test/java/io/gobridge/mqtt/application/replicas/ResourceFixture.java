package io.gobridge.mqtt.application.replicas;

import java.util.ArrayDeque;
import java.util.Deque;

import org.junit.jupiter.api.AfterEach;

/**
 * Base class that closes the resources that a test has passed to {@link #open}, newest
 * first.
 */
abstract class ResourceFixture {

	private final Deque<AutoCloseable> opened = new ArrayDeque<>();

	@AfterEach
	void close() throws Exception {
		for (AutoCloseable resource : this.opened) {
			resource.close();
		}
	}

	<T extends AutoCloseable> T open(T resource) {
		this.opened.push(resource);
		return resource;
	}

	/**
	 * The number of resources opened so far, which gives the next resource a unique name.
	 */
	int openedCount() {
		return this.opened.size();
	}

}
