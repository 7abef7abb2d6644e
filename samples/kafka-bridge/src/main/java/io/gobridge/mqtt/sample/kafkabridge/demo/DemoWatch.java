package io.gobridge.mqtt.sample.kafkabridge.demo;

import java.util.concurrent.CompletableFuture;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/**
 * Ends a worker when the demo process that launched it is killed, so that no process is
 * left behind.
 */
@Component
@ConditionalOnProperty("demo.pid")
class DemoWatch {

	DemoWatch(@Value("${demo.pid}") long pid) {
		ProcessHandle.of(pid)
			.map(ProcessHandle::onExit)
			.orElseGet(() -> CompletableFuture.completedFuture(ProcessHandle.current()))
			.thenRun(() -> Runtime.getRuntime().halt(1));
	}

}
