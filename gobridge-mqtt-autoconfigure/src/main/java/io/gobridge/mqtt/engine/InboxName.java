package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Derives the name under which a session's inbox is kept in a store directory. For a
 * session that is configured in the properties, that is the session's name.
 * <p>
 * The name of a session from a topology provider gets a prefix with a format version, so
 * that it can equal neither a configured session's name nor a Windows device name. Since
 * file systems may ignore case, a capital letter is written as {@code _} followed by the
 * lower-case letter, and {@code _} is doubled.
 */
public final class InboxName {

	private static final String PROVIDED = "provided-1/";

	private static final Pattern TO_ESCAPE = Pattern.compile("[A-Z_]");

	private static final Pattern ESCAPED = Pattern.compile("_([a-z_])");

	private InboxName() {
	}

	public static String ofProvided(String session) {
		return PROVIDED + TO_ESCAPE.matcher(session).replaceAll("_$0").toLowerCase(Locale.ROOT);
	}

	/** The directory of a session's inbox. */
	public static Path directory(EngineSettings settings) {
		return settings.stores().inbox(settings.origin().inbox());
	}

	/**
	 * Decodes an inbox's name to the name of its provided session. Returns {@code null}
	 * for the inbox of a configured session.
	 */
	public static @Nullable String providedSession(String inbox) {
		return inbox.startsWith(PROVIDED) ? ESCAPED.matcher(inbox.substring(PROVIDED.length()))
			.replaceAll((escape) -> escape.group(1).toUpperCase(Locale.ROOT)) : null;
	}

}
