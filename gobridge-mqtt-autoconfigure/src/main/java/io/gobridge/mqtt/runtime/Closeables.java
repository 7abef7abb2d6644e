package io.gobridge.mqtt.runtime;

import java.io.Closeable;
import java.io.IOException;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Closes files and sockets in cases where a failure to close cannot lose data. */
public final class Closeables {

	private Closeables() {
	}

	/** Closes a resource if there is one, and logs a failure at the debug level. */
	public static void closeQuietly(@Nullable Closeable resource) {
		try {
			if (resource != null) {
				resource.close();
			}
		}
		catch (IOException ex) {
			LoggerFactory.getLogger(Closeables.class).debug("A file or socket did not close cleanly", ex);
		}
	}

}
