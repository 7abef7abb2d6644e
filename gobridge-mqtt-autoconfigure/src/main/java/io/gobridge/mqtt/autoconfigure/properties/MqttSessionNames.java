package io.gobridge.mqtt.autoconfigure.properties;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.MqttConfigurationException;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The configured sessions, as far as they are known before there are beans.
 *
 * @param names the names, with {@code default} first if there is such a session
 * @param connectionDetails the names of the beans that tell where each session connects
 * @param hasProvider whether a topology provider may add sessions
 */
public record MqttSessionNames(List<String> names, Map<String, String> connectionDetails, boolean hasProvider) {

	/** The session configured directly under the prefix. */
	public static final String DEFAULT = "default";

	/**
	 * Reads the names of the sessions that have one.
	 */
	public static List<String> named(List<MapEntries> maps) {
		List<String> names = MapEntries.names(maps, MapEntries.SESSIONS).stream().map(EntryName::text).toList();
		if (names.contains(DEFAULT)) {
			throw new MqttConfigurationException("gobridge.mqtt.sessions.default",
					"names the session whose keys are directly under gobridge.mqtt",
					"Move its keys to gobridge.mqtt, or give it another name.");
		}
		return names;
	}

	/**
	 * Finds the session that a name refers to. Case and punctuation are ignored, since a
	 * session may be configured by environment variables alone.
	 * @return the only session with such a name, else the name itself
	 */
	public static String resolve(String name, Collection<String> sessions) {
		if (sessions.contains(name)) {
			return name;
		}
		String plain = EntryName.plain(name);
		List<String> alike = sessions.stream().filter((session) -> EntryName.plain(session).equals(plain)).toList();
		return (alike.size() == 1) ? alike.get(0) : name;
	}

	/**
	 * Whether there is a session {@code default} beside the named ones.
	 */
	public static boolean hasDefault(Environment environment) {
		return Binder.get(environment).bind("gobridge.mqtt.url", Bindable.listOf(String.class)).isBound();
	}

	/**
	 * The session for everything that does not name one.
	 * @return the session {@code default}, or the only one; also {@code default} if there
	 * are only several others, so that the missing session is reported
	 */
	public String primary() {
		return (this.names.size() == 1) ? this.names.get(0) : DEFAULT;
	}

	/** Whether a name is that of the default or a configured session, in any spelling. */
	public boolean covers(String name) {
		String plain = EntryName.plain(name);
		return plain.equals(DEFAULT) || this.names.stream().map(EntryName::plain).anyMatch(plain::equals);
	}

	/** The names, and {@code default} for the keys that provided sessions inherit. */
	public List<String> withCommonKeys() {
		return this.hasProvider ? Stream.concat(Stream.of(DEFAULT), this.names.stream()).distinct().toList()
				: this.names;
	}

	/** The name of a session's bean: {@code mqttTemplate}, {@code plantMqttTemplate}. */
	public static String beanName(String session, String kind) {
		return (DEFAULT.equals(session) ? "mqtt" : session + "Mqtt") + kind;
	}

}
