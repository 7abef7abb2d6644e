package io.gobridge.mqtt.route.payload;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.util.InvalidMimeTypeException;
import org.springframework.util.MimeType;
import org.springframework.util.MimeTypeUtils;

/**
 * Parses content types. A message may have any label, such as {@code JSON;charset=GBK},
 * whereas the content type that is configured for a route must be a media type.
 */
public final class ContentTypes {

	private static final Pattern CBOR = Pattern.compile("(?is)\\s*+(application/(x-)?|[^;]*\\+)?cbor\\s*+(;.*)?");

	private static final Pattern COMPRESSION = Pattern
		.compile("(?is)\\s*+(?:application/(?:x-)?)?(gzip|zlib|deflate)\\s*+(;.*)?");

	private static final Pattern JSON_OR_VAGUE = Pattern
		.compile("(?is)\\s*(|\\*/\\*|[^;]*\\+json|(application|binary)/octet-stream"
				+ "|(application/|text/)?(x-)?(json|text|plain|string)|utf-?8)\\s*(;.*)?");

	/** Spring's parser would skip a parameter without a value, as in "text/plain;GBK". */
	private static final Pattern BARE_PARAMETER = Pattern.compile(";\\s*+[^;=\"\\s][^;=\"]*+(;|$)");

	private static final Pattern CHARSET = Pattern.compile("(?i);\\s*+charset\\s*+=[^;]*+");

	private ContentTypes() {
	}

	/** Whether a content type says CBOR, also as the suffix of another type. */
	public static boolean isCbor(@Nullable String contentType) {
		return contentType != null && !contentType.equals(MimeTypeUtils.APPLICATION_JSON_VALUE)
				&& CBOR.matcher(contentType).matches();
	}

	/** Whether a content type says JSON in some way, or nothing about the format. */
	static boolean isJsonOrVague(@Nullable String contentType) {
		return contentType == null || contentType.equals(MimeTypeUtils.APPLICATION_JSON_VALUE)
				|| JSON_OR_VAGUE.matcher(contentType).matches();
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

	/** The charset that a content type names, or UTF-8 if it names no known one. */
	static Charset charset(@Nullable String contentType) {
		Matcher parameter = (contentType != null && contentType.indexOf(';') >= 0) ? CHARSET.matcher(contentType)
				: null;
		if (parameter == null || !parameter.find()) {
			return StandardCharsets.UTF_8;
		}
		try {
			// Only this parameter is parsed, since the rest of a label need not be valid.
			return Objects.requireNonNullElse(
					MimeTypeUtils.parseMimeType("text/plain" + parameter.group()).getCharset(), StandardCharsets.UTF_8);
		}
		catch (IllegalArgumentException ex) {
			return StandardCharsets.UTF_8;
		}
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
		try {
			MimeType parsed = MimeTypeUtils.parseMimeType(type);
			if (parsed.isConcrete() && !BARE_PARAMETER.matcher(type).find() && (parsed.getCharset() != null
					|| parsed.getParameters().values().stream().noneMatch(ContentTypes::isCharset))) {
				return type;
			}
		}
		catch (InvalidMimeTypeException ex) {
			// Reported below.
		}
		throw new IllegalArgumentException("is '" + type + "', which is not a media type such as application/cbor, "
				+ "or text/plain;charset=GBK with a charset that this JVM knows");
	}

	private static boolean isCharset(String name) {
		return name.matches("\\p{Alnum}[\\w.:+-]*") && Charset.isSupported(name);
	}

	static String withoutCharset(String contentType) {
		return CHARSET.matcher(contentType).replaceAll("");
	}

}
