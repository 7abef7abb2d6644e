package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The name of a session's inbox and of its mark in a store directory. A configured
 * session has its own name there.
 * <p>
 * That of a provided session has a prefix with the number of its format, so it is neither
 * a configured one nor a device of Windows. A capital is written as {@code _} and its
 * small letter, and {@code _} is doubled, since file systems may ignore case.
 */
public final class InboxName {

	private static final String PROVIDED = "provided-1/";

	private static final Pattern TO_ESCAPE = Pattern.compile("[A-Z_]");

	private static final Pattern ESCAPED = Pattern.compile("_([a-z_])");

	private InboxName() {
	}

	static String of(EngineSettings settings) {
		return settings.provided() ? ofProvided(settings.session().name()) : settings.session().name();
	}

	static String ofProvided(String session) {
		return PROVIDED + TO_ESCAPE.matcher(session).replaceAll("_$0").toLowerCase(Locale.ROOT);
	}

	/** The directory of a session's inbox. */
	public static Path directory(EngineSettings settings) {
		return settings.stores().inbox(of(settings));
	}

	/** The provided session that has an inbox, or {@code null} for a configured one. */
	public static @Nullable String providedSession(String inbox) {
		return inbox.startsWith(PROVIDED) ? ESCAPED.matcher(inbox.substring(PROVIDED.length()))
			.replaceAll((escape) -> escape.group(1).toUpperCase(Locale.ROOT)) : null;
	}

}
