package io.gobridge.mqtt.route.payload;

import java.util.Locale;

import org.jspecify.annotations.Nullable;

/**
 * How the payloads of a route are compressed. The names are those of HTTP's
 * {@code Content-Encoding}.
 */
public enum ContentEncoding {

	/** No compression. */
	IDENTITY,

	/**
	 * The gzip format of RFC 1952. A payload without the gzip signature is treated as
	 * uncompressed.
	 */
	GZIP,

	/**
	 * The zlib format of RFC 1950, or the raw deflate format of RFC 1951, which has no
	 * signature.
	 */
	DEFLATE;

	/**
	 * Parses the name of an encoding, ignoring case.
	 * @throws IllegalArgumentException if the name is unknown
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
