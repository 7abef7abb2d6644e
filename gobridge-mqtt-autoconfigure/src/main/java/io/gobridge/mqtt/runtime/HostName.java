package io.gobridge.mqtt.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finds the name of this host without a DNS lookup, which can hold up a start for
 * seconds.
 */
public final class HostName {

	private HostName() {
	}

	/** The host name that the Linux kernel reports, or an empty text on other systems. */
	public static String ofKernel() {
		try {
			return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
		}
		catch (IOException ex) {
			return "";
		}
	}

}
