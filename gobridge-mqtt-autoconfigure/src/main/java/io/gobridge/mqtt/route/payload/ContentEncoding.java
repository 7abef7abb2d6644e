package io.gobridge.mqtt.route.payload;

import java.util.Locale;

import org.jspecify.annotations.Nullable;

/**
 * How the payloads of a route are compressed, by the names of HTTP.
 */
public enum ContentEncoding {

	/** Not at all. */
	IDENTITY,

	/** RFC 1952. Payloads without its signature are not compressed. */
	GZIP,

	/** RFC 1950 (zlib), or RFC 1951 (raw), which has no signature. */
	DEFLATE;

	/**
	 * Reads a name in any case.
	 * @throws IllegalArgumentException if it is unknown
	 */
	public static ContentEncoding parse(@Nullable String name) {
		return switch ((name != null) ? name.strip().toLowerCase(Locale.ROOT) : "") {
			case "", "identity" -> IDENTITY;
			case "gzip", "x-gzip" -> GZIP;
			case "deflate" -> DEFLATE;
			default -> throw new IllegalArgumentException("is '" + name + "', which is neither gzip nor deflate"
					+ " (that also reads zlib). A charset belongs in the content type");
		};
	}

}
