package io.gobridge.mqtt.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

import io.gobridge.mqtt.autoconfigure.properties.EntryName;
import io.gobridge.mqtt.autoconfigure.properties.MapEntries;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.FileSystemUtils;

/**
 * A folder for what the sessions of one application context keep across restarts: since
 * the broker forgets everything with the context, they must too. A path configured by the
 * application wins. The folder is created when something is stored, and removed with the
 * context.
 */
final class TemporaryStore implements AutoCloseable {

	private static final String PROPERTY_SOURCE = "embeddedMqttBrokerStore";

	private final Path folder;

	private TemporaryStore(Path folder) {
		this.folder = folder;
	}

	/**
	 * Chooses a folder.
	 */
	static TemporaryStore create() {
		return new TemporaryStore(
				Path.of(System.getProperty("java.io.tmpdir"), "gobridge-mqtt-store-" + UUID.randomUUID()));
	}

	/**
	 * Contributes a folder to the configured sessions.
	 */
	static TemporaryStore contributeTo(ConfigurableEnvironment environment) {
		TemporaryStore store = create();
		Path folder = store.folder;
		Map<String, Object> properties = new LinkedHashMap<>();
		properties.put("gobridge.mqtt.store.path", folder.toString());
		for (EntryName session : MapEntries.names(MapEntries.of(environment), MapEntries.SESSIONS)) {
			properties.put("gobridge.mqtt.sessions" + session + ".store.path", folder.toString());
		}
		environment.getPropertySources().addLast(new MapPropertySource(PROPERTY_SOURCE, properties));
		return store;
	}

	Path folder() {
		return this.folder;
	}

	@Override
	public void close() {
		try {
			FileSystemUtils.deleteRecursively(this.folder);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
