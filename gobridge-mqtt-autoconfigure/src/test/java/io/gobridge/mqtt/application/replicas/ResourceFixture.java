package io.gobridge.mqtt.application.replicas;

import java.util.ArrayDeque;
import java.util.Deque;

import org.junit.jupiter.api.AfterEach;

/** Closes what a test has opened, newest first. */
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

	/** Grows with each resource, so it can name the next one. */
	int openedCount() {
		return this.opened.size();
	}

}
