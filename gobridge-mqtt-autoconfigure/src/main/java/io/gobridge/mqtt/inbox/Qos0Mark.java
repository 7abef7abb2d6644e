package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An empty marker file which says that the backlog of an inbox may hold QoS 0 messages.
 * If QoS 0 is later set to bypass the inbox, the marker keeps new messages from
 * overtaking the stored messages. Only the order of messages depends on the marker, so it
 * is not synced, and a failed write is ignored.
 */
final class Qos0Mark {

	private static final Logger logger = LoggerFactory.getLogger(Qos0Mark.class);

	private final Path file;

	private boolean set;

	Qos0Mark(Path inbox) {
		this.file = inbox.resolve("has-qos0");
		this.set = Files.exists(this.file);
	}

	boolean isSet() {
		return this.set;
	}

	void set(boolean set) {
		if (this.set == set) {
			return;
		}
		this.set = set;
		try {
			if (set) {
				Files.write(this.file, new byte[0]);
			}
			else {
				Files.deleteIfExists(this.file);
			}
		}
		catch (IOException ex) {
			logger.debug("{} could not be changed", this.file, ex);
		}
	}

}
