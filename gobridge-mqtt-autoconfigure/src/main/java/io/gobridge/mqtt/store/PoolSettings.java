package io.gobridge.mqtt.store;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanWrapper;

/**
 * Reads the settings of any connection pool as bean properties, without opening a
 * connection. Internal.
 */
public final class PoolSettings {

	private PoolSettings() {
	}

	/**
	 * Returns the value of the first of these properties that is set, or {@code null} if
	 * none is set.
	 */
	public static @Nullable Object read(BeanWrapper pool, String... names) {
		for (String name : names) {
			try {
				Object value = pool.isReadableProperty(name) ? pool.getPropertyValue(name) : null;
				if (value != null) {
					return value;
				}
			}
			catch (RuntimeException ex) {
				// Some pools throw from getters that they do not support, so try the next
				// name.
			}
		}
		return null;
	}

}
