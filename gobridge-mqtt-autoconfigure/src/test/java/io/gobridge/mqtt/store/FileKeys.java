package io.gobridge.mqtt.store;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each file on a {@link PowerLossDisk} an identity that survives a rename. The
 * operating system's file keys cannot be used: Windows has none, and Linux reuses them.
 */
final class FileKeys {

	private final Map<Path, Object> keys = new HashMap<>();

	synchronized Object of(Path file) {
		return this.keys.computeIfAbsent(file.toAbsolutePath(), (name) -> new Object());
	}

	synchronized void linked(Path link, Path existing) {
		this.keys.put(link.toAbsolutePath(), of(existing));
	}

	synchronized void moved(Path source, Path target) {
		linked(target, source);
		deleted(source);
	}

	synchronized void deleted(Path file) {
		this.keys.remove(file.toAbsolutePath());
	}

}
