package io.gobridge.mqtt.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

import io.gobridge.mqtt.autoconfigure.properties.EntryName;
import io.gobridge.mqtt.autoconfigure.properties.MapEntries;

import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.FileSystemUtils;

/**
 * A folder for what the sessions of one application context keep across restarts: since
 * the broker forgets everything with the context, they must too. The folder is created
 * when something is stored, and removed with the context.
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
	 * Contributes a folder to the sessions that have none.
	 */
	static TemporaryStore contributeTo(ConfigurableEnvironment environment) {
		TemporaryStore store = create();
		Map<String, Object> properties = new LinkedHashMap<>();
		prefixes(environment).forEach((prefix) -> properties.put(prefix + "path", store.folder.toString()));
		environment.getPropertySources().addLast(new MapPropertySource(PROPERTY_SOURCE, properties));
		return store;
	}

	/** What the keys of each session's store begin with. */
	static List<String> prefixes(ConfigurableEnvironment environment) {
		List<String> prefixes = new ArrayList<>(List.of("gobridge.mqtt.store."));
		for (EntryName session : MapEntries.names(MapEntries.of(environment), MapEntries.SESSIONS)) {
			prefixes.add("gobridge.mqtt.sessions" + session + ".store.");
		}
		return prefixes;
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
