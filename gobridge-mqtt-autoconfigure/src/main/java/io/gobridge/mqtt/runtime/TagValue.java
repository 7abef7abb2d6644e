package io.gobridge.mqtt.runtime;

import java.util.Locale;

/** An enum whose constants are the values of a meter's tag. */
public interface TagValue {

	/** The name of the constant. */
	String name();

	default String tag() {
		return of(name());
	}

	/** A name in kebab case; interned, since each route has meters with it. */
	static String of(String name) {
		return name.toLowerCase(Locale.ROOT).replace('_', '-').intern();
	}

}
