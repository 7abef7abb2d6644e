package io.gobridge.mqtt.autoconfigure.properties;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * One spelling of the name of an entry in a map of properties, such as {@code plant-a} in
 * {@code gobridge.mqtt.sessions.plant-a.url}.
 *
 * @param text the key in the map
 * @param bracketed whether the name is written in brackets, which makes case and
 * punctuation significant
 * @param plain the text without case and punctuation
 */
public record EntryName(String text, boolean bracketed, String plain) {

	/**
	 * The index of the key element at which an entry's name begins, which is the first
	 * element after {@code gobridge.mqtt.<map>}.
	 */
	static final int INDEX = KnownKeys.ROOT.getNumberOfElements() + 1;

	private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]+");

	static EntryName in(ConfigurationPropertyName key, int words) {
		return in(key, INDEX, words);
	}

	/**
	 * Reads a name from {@code words} elements of a key, beginning at the index
	 * {@code from}. Several elements are joined by dashes.
	 */
	public static EntryName in(ConfigurationPropertyName key, int from, int words) {
		String text = IntStream.range(from, from + words)
			.mapToObj((i) -> key.getElement(i, Form.ORIGINAL))
			.collect(Collectors.joining("-"));
		return new EntryName(text, words == 1 && key.chop(from + 1).isLastElementIndexed(), plain(text));
	}

	/**
	 * Reduces a name to lower case without punctuation, since environment variables
	 * preserve neither case nor punctuation.
	 */
	public static String plain(String name) {
		return PUNCTUATION.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
	}

	List<String> words() {
		return List.of(PUNCTUATION.split(this.text.toLowerCase(Locale.ROOT)));
	}

	/** Whether Spring Boot's binder treats the two spellings as the same name. */
	boolean bindsLike(EntryName other) {
		return this.plain.equals(other.plain) && ConfigurationPropertyName.adapt(toString(), '.')
			.equals(ConfigurationPropertyName.adapt(other.toString(), '.'));
	}

	/**
	 * Returns the name as it is appended to the map's key: {@code .name} or
	 * {@code [name]}.
	 */
	@Override
	public String toString() {
		return this.bracketed ? "[" + this.text + "]" : "." + this.text;
	}

}
