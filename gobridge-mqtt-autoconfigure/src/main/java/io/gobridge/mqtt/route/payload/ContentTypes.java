package io.gobridge.mqtt.route.payload;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.util.InvalidMimeTypeException;
import org.springframework.util.MimeTypeUtils;

/**
 * Parses content types. The content type of a message is read leniently, and the content
 * type that is configured for a route is validated strictly.
 */
public final class ContentTypes {

	private static final Pattern CBOR = Pattern.compile("(?is)\\s*+(application/(x-)?|[^;]*\\+)?cbor\\s*+(;.*)?");

	private static final Pattern COMPRESSION = Pattern
		.compile("(?is)\\s*+(?:application/(?:x-)?)?(gzip|zlib|deflate)\\s*+(;.*)?");

	/**
	 * Matches a parameter without a value, as in {@code text/plain;GBK}, which Spring's
	 * parser would silently skip.
	 */
	private static final Pattern BARE_PARAMETER = Pattern.compile(";\\s*+[^;=\"\\s][^;=\"]*+(;|$)");

	private static final Pattern CHARSET = Pattern.compile("(?i);\\s*+charset\\s*+=[^;]*+");

	private ContentTypes() {
	}

	/** Whether a content type says CBOR, also as the suffix of another type. */
	public static boolean isCbor(@Nullable String contentType) {
		return contentType != null && !contentType.equals(MimeTypeUtils.APPLICATION_JSON_VALUE)
				&& CBOR.matcher(contentType).matches();
	}

	/**
	 * The {@code content-encoding} for a content type that names only a compression, such
	 * as {@code application/gzip}.
	 * @return {@code null} for any other type
	 */
	static @Nullable String encodingOf(@Nullable String contentType) {
		Matcher compression = COMPRESSION.matcher((contentType != null) ? contentType : "");
		if (!compression.matches()) {
			return null;
		}
		return "gzip".equalsIgnoreCase(compression.group(1)) ? "gzip" : "deflate";
	}

	/**
	 * Checks the content type of a route.
	 * @return the content type without surrounding space, or {@code null} if it is blank
	 * @throws IllegalArgumentException if it is invalid
	 */
	public static @Nullable String parse(@Nullable String contentType) {
		if (contentType == null || contentType.isBlank()) {
			return null;
		}
		String type = contentType.strip();
		if (CHARSET.matcher(type).find() && PayloadText.findCharset(type) == null) {
			throw new IllegalArgumentException("is '" + type + "', whose charset this JVM does not know");
		}
		if (!isMediaType(type)) {
			throw new IllegalArgumentException(
					"is '" + type + "', which is not a media type such as application/cbor or text/plain;charset=GBK");
		}
		if (PayloadText.findCharset(type) == null && MimeTypeUtils.parseMimeType(type)
			.getParameters()
			.values()
			.stream()
			.anyMatch((value) -> PayloadText.findCharset(";charset=" + value) != null)) {
			throw new IllegalArgumentException("is '" + type + "', which names a charset, but not as 'charset'");
		}
		return type;
	}

	private static boolean isMediaType(String type) {
		try {
			return MimeTypeUtils.parseMimeType(type).isConcrete() && !BARE_PARAMETER.matcher(type).find();
		}
		catch (InvalidMimeTypeException ex) {
			return false;
		}
	}

	static String withoutCharset(String contentType) {
		return CHARSET.matcher(contentType).replaceAll("");
	}

}
