package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.log.LogRecovery;

/**
 * An empty marker file which says that the segments of a closed inbox hold only handled
 * messages. It is named after the newest segment. An import or another release does not
 * delete the marker, but writes a newer segment, which makes it void.
 */
final class DrainedMark {

	private static final String SUFFIX = ".drained";

	private DrainedMark() {
	}

	/** Whether a directory has segments that no marker vouches for. */
	static boolean mayHaveBacklog(Path inbox) throws IOException {
		NavigableSet<Long> segments = LogRecovery.segmentsIn(inbox);
		return !segments.isEmpty() && !Files.exists(inbox.resolve(segments.last() + SUFFIX));
	}

	static void set(Path inbox, long newestSegment) throws IOException {
		Files.write(inbox.resolve(newestSegment + SUFFIX), new byte[0]);
	}

	static void clear(Path inbox) throws IOException {
		try (Stream<Path> files = Files.list(inbox)) {
			for (Path file : files.filter((any) -> any.toString().endsWith(SUFFIX)).toList()) {
				Files.deleteIfExists(file);
			}
		}
	}

}
