package io.gobridge.mqtt.store;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;

/**
 * The content of a lock file: who holds the lock, or held it last.
 * <p>
 * In format 1, the file has only the process identifier. Format 2 pads that identifier to
 * a line of 20 bytes, since a release that knows only format 1 prints the first 20 bytes
 * as the identifier. Then follow the lines {@code format=2}, {@code application=}, one
 * {@code client-id=} for each session, and {@code end}. Values are URL-encoded. If
 * {@code end} is missing, the file is still being written, and is treated as naming no
 * owner.
 *
 * @param process a description of the process, such as "process 123"
 * @param format the format of the file
 * @param owner the application and sessions for which the process holds the lock, or
 * {@code null} if the file does not say
 */
record LockHolder(String process, int format, @Nullable StoreOwner owner) {

	static final int FORMAT = 2;

	static final LockHolder UNKNOWN = new LockHolder("another process", 1, null);

	private static final String FORMAT_KEY = "format=";

	private static final String APPLICATION_KEY = "application=";

	private static final String CLIENT_ID_KEY = "client-id=";

	private static final String END = "end";

	static LockHolder inThisProcess(@Nullable StoreOwner owner) {
		return new LockHolder("another context of this process", FORMAT, owner);
	}

	static byte[] encode(long pid, @Nullable StoreOwner owner) {
		StringBuilder text = new StringBuilder(String.format(Locale.ROOT, "%-19d", pid)).append('\n');
		text.append(FORMAT_KEY).append(FORMAT).append('\n');
		if (owner != null) {
			append(text, APPLICATION_KEY, owner.application());
			owner.clientIds().forEach((clientId) -> append(text, CLIENT_ID_KEY, clientId));
		}
		return text.append(END).append('\n').toString().getBytes(StandardCharsets.US_ASCII);
	}

	private static void append(StringBuilder text, String key, String value) {
		text.append(key).append(URLEncoder.encode(value, StandardCharsets.UTF_8)).append('\n');
	}

	static LockHolder decode(String text) {
		List<String> lines = text.lines().toList();
		try {
			String process = "process " + Long.parseLong(lines.isEmpty() ? "" : lines.get(0).strip());
			if (lines.size() < 2 || !lines.get(1).startsWith(FORMAT_KEY)) {
				return new LockHolder(process, 1, null);
			}
			int format = Integer.parseInt(lines.get(1).substring(FORMAT_KEY.length()));
			int end = lines.indexOf(END);
			return new LockHolder(process, format, (format == FORMAT && end > 0) ? owner(lines.subList(2, end)) : null);
		}
		catch (IllegalArgumentException ex) {
			return UNKNOWN;
		}
	}

	private static @Nullable StoreOwner owner(List<String> lines) {
		String application = null;
		Set<String> clientIds = new TreeSet<>();
		for (String line : lines) {
			String value = URLDecoder.decode(line.substring(line.indexOf('=') + 1), StandardCharsets.UTF_8);
			if (line.startsWith(APPLICATION_KEY)) {
				application = value;
			}
			else if (line.startsWith(CLIENT_ID_KEY)) {
				clientIds.add(value);
			}
		}
		return (application != null) ? new StoreOwner(application, clientIds) : null;
	}

	/**
	 * Whether the holder is another application, or has sessions that the successor
	 * lacks. Always {@code true} for a lock file of a later format, since the owner in it
	 * cannot be read.
	 */
	boolean isStrangerTo(StoreOwner successor) {
		return this.format > FORMAT || (this.owner != null && !successor.succeeds(this.owner));
	}

	@Override
	public String toString() {
		if (this.format > FORMAT) {
			return this.process + " (a later version, whose lock has the format " + this.format + ")";
		}
		return (this.owner != null) ? this.process + " (" + LogText.escaped(this.owner.toString()) + ")" : this.process;
	}

}
