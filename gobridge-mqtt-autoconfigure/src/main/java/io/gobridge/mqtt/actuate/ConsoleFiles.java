package io.gobridge.mqtt.actuate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.core.io.ClassPathResource;
import org.springframework.util.DigestUtils;

/**
 * The console's HTML page and the files that it needs. Links to these files use versioned
 * names, such as {@code console.0123456789abcdef.js}. The version is a digest of all
 * files, so a browser can cache a versioned file forever.
 */
final class ConsoleFiles {

	static final String FOLDER = "io/gobridge/mqtt/actuate/console/";

	private static final String PAGE = "index.html";

	private static final int VERSION_LENGTH = 16;

	/** A quoted URL of a file, relative to the page or to a script. */
	private static final Pattern LINK = Pattern
		.compile("(?<=\")(?:" + MqttConsoleEndpoint.ID + "|\\.)/(?<base>[\\w-]+)\\.(?<extension>js|css|svg)(?=\")");

	private static final Pattern NAME = Pattern
		.compile("(?<base>[\\w-]+)(?:\\.(?<version>[0-9a-f]{" + VERSION_LENGTH + "}))?\\.(?<extension>js|css|svg)");

	private final Map<String, String> contents = new TreeMap<>();

	private final String version;

	/**
	 * Loads the page and every file that it links to. The files are found by following
	 * the links, because some class loaders cannot list a folder.
	 * @param reader gives the content of a file
	 */
	ConsoleFiles(UnaryOperator<String> reader) {
		collect(PAGE, reader);
		this.version = DigestUtils.md5DigestAsHex(this.contents.toString().getBytes(StandardCharsets.UTF_8))
			.substring(0, VERSION_LENGTH);
	}

	static ConsoleFiles fromClassPath() {
		return new ConsoleFiles(ConsoleFiles::read);
	}

	private static String read(String name) {
		try {
			return new ClassPathResource(FOLDER + name, ConsoleFiles.class.getClassLoader())
				.getContentAsString(StandardCharsets.UTF_8);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private void collect(String name, UnaryOperator<String> reader) {
		if (this.contents.containsKey(name)) {
			return;
		}
		String content = reader.apply(name);
		this.contents.put(name, content);
		Matcher link = LINK.matcher(content);
		while (link.find()) {
			collect(plainName(link), reader);
		}
	}

	/**
	 * Returns the HTML page with versioned links.
	 * @param folder where the files are, relative to the page
	 */
	String page(String folder) {
		return withVersion(Objects.requireNonNull(this.contents.get(PAGE)), folder, this.version);
	}

	/**
	 * Finds a file by its plain or versioned name, or returns {@code null} if there is no
	 * such file. During a deployment, a page from another build may request a different
	 * version. The browser then gets this build's file, but is not allowed to cache it.
	 */
	@Nullable File find(String name) {
		Matcher parts = NAME.matcher(name);
		String content = parts.matches() ? this.contents.get(plainName(parts)) : null;
		if (content == null) {
			return null;
		}
		String asked = parts.group("version");
		// The links in the file get the version that was requested, not this build's
		// version. Otherwise a browser could load one script under two names, and run it
		// twice.
		return new File(parts.group("extension"), (asked != null) ? withVersion(content, ".", asked) : content,
				this.version.equals(asked));
	}

	private static String withVersion(String content, String folder, String version) {
		return LINK.matcher(content)
			.replaceAll(Matcher.quoteReplacement(folder) + "/${base}." + version + ".${extension}");
	}

	private static String plainName(Matcher parts) {
		return parts.group("base") + "." + parts.group("extension");
	}

	/**
	 * A file as it is served.
	 *
	 * @param extension {@code js}, {@code css} or {@code svg}
	 * @param content its text
	 * @param immutable whether the name that was asked for will always have this content
	 */
	record File(String extension, String content, boolean immutable) {
	}

}
