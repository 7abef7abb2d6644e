package io.gobridge.mqtt.runtime;

import java.util.Locale;

/** An enum whose constants are the values of a meter's tag. */
public interface TagValue {

	/** The name of the constant. */
	String name();

	default String tag() {
		return of(name());
	}

	/**
	 * Converts a constant's name to kebab case. The result is interned, since the meters
	 * of every route repeat it.
	 */
	static String of(String name) {
		return name.toLowerCase(Locale.ROOT).replace('_', '-').intern();
	}

}
