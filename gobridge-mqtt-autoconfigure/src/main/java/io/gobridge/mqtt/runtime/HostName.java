package io.gobridge.mqtt.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The name of this host, without the look-up that can hold up a start for seconds. */
public final class HostName {

	private HostName() {
	}

	/** Returns an empty text on systems other than Linux. */
	public static String ofKernel() {
		try {
			return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
		}
		catch (IOException ex) {
			return "";
		}
	}

}
