package io.gobridge.mqtt.deduplication;

import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.support.GenericApplicationContext;

/** Lets calls of a {@link SharingApplication} hang, and ends them before it closes. */
abstract class HangingCallFixture {

	final Semaphore reached = new Semaphore(0);

	final Semaphore proceed = new Semaphore(0);

	SharingApplication application;

	Consumer<GenericApplicationContext> beans = (context) -> {
	};

	@TempDir
	Path folder;

	@AfterEach
	void stop() {
		this.proceed.release(100);
		if (this.application != null) {
			this.application.close();
		}
	}

	void hang() {
		this.reached.release();
		this.proceed.acquireUninterruptibly();
	}

}
