package io.gobridge.mqtt.sample.fleet;

import java.util.concurrent.CompletableFuture;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/**
 * Ends a replica when the process that launched it (the "plant") is killed, so that no
 * process is left behind.
 */
@Component
@ConditionalOnProperty("fleet.plant-pid")
class PlantWatch {

	PlantWatch(@Value("${fleet.plant-pid}") long pid) {
		ProcessHandle.of(pid)
			.map(ProcessHandle::onExit)
			.orElseGet(() -> CompletableFuture.completedFuture(ProcessHandle.current()))
			.thenRun(() -> Runtime.getRuntime().halt(1));
	}

}
