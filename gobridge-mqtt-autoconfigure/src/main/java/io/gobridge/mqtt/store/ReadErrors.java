package io.gobridge.mqtt.store;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles read errors, and distinguishes bad sectors from a volume that fails as a whole.
 * Sectors that fail for 30 seconds while the rest of their file can be read are given up:
 * reads return zeros for them, which the checksums then detect as damage. Every other
 * failure is thrown. For one thread at a time. Internal.
 */
public final class ReadErrors {

	private static final Logger logger = LoggerFactory.getLogger(ReadErrors.class);

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

	/**
	 * A file's failing sectors are forgotten if no read of them has failed for this long,
	 * since they may have recovered.
	 */
	private static final Duration GAP = Duration.ofSeconds(2);

	private static final int SECTOR = 512;

	private static final int SURVEY_STEP = 128 * SECTOR;

	private static final int SAMPLES = 16;

	private final Map<Path, BadSectors> files = new HashMap<>();

	private @Nullable Consumer<Duration> sleeper;

	ReadErrors() {
	}

	/**
	 * Sets whether a read waits until bad sectors recover or are given up.
	 * @param sleeper sleeps between the retries, or {@code null} if the caller retries
	 * and calls {@link #elapse}
	 */
	public void waitWith(@Nullable Consumer<Duration> sleeper) {
		this.sleeper = sleeper;
	}

	/**
	 * Adds to the time for which the bad sectors have been failing. The caller guarantees
	 * that at least this much time has passed.
	 */
	public void elapse(Duration time) {
		for (BadSectors bad : this.files.values()) {
			bad.age = bad.age.plus(time);
			bad.untried = bad.untried.plus(time);
		}
		this.files.values().removeIf((bad) -> !bad.givenUp && bad.untried.compareTo(GAP) > 0);
	}

	/** Whether sectors of a file were given up. */
	public boolean hasGivenUp(Path file) {
		BadSectors bad = this.files.get(file);
		return bad != null && bad.givenUp;
	}

	/** Forgets the bad sectors of a file, as when another file has replaced it. */
	void forget(Path file) {
		this.files.remove(file);
	}

	/**
	 * Fills an array from a file. Returns {@code false} if bad sectors were replaced with
	 * zeros.
	 */
	boolean read(Path file, FileChannel channel, byte[] bytes, long at) throws IOException {
		while (true) {
			try {
				StoreIo.read(channel, ByteBuffer.wrap(bytes), at);
				return true;
			}
			catch (EOFException ex) {
				throw ex;
			}
			catch (IOException ex) {
				if (!isPartlyReadable(channel)) {
					forget(file);
					throw ex;
				}
				if (salvage(file, channel, bytes, at)) {
					return false;
				}
				awaitRetry(file, ex);
			}
		}
	}

	private void awaitRetry(Path file, IOException failure) throws IOException {
		Consumer<Duration> waiting = this.sleeper;
		// Wait only if the file has known bad sectors, which will either recover or be
		// given up.
		if (waiting == null || !this.files.containsKey(file)) {
			throw failure;
		}
		waiting.accept(RETRY_INTERVAL);
		elapse(RETRY_INTERVAL);
	}

	private boolean salvage(Path file, FileChannel channel, byte[] bytes, long at) throws IOException {
		BadSectors bad = this.files.get(file);
		if (bad != null && bad.age.compareTo(PATIENCE) < 0) {
			bad.untried = Duration.ZERO;
			return false;
		}
		if (bad != null && readAround(bad.sectors, channel, bytes, at)) {
			bad.givenUp = true;
			return true;
		}
		// Find all bad sectors of the file now, so that they share one waiting period.
		Set<Long> sectors = survey(channel);
		forget(file);
		if (!sectors.isEmpty()) {
			this.files.put(file, new BadSectors(sectors));
			logger.warn("{} bytes of {} cannot be read. They count as damage if that lasts for {} s",
					(long) SECTOR * sectors.size(), file, PATIENCE.toSeconds());
		}
		return false;
	}

	/**
	 * Reads sector by sector, with zeros for known bad sectors. Returns {@code false} if
	 * another sector fails, which needs its own waiting period.
	 */
	private static boolean readAround(Set<Long> badSectors, FileChannel channel, byte[] bytes, long at) {
		for (int from = 0; from < bytes.length;) {
			long sector = (at + from) / SECTOR;
			int to = (int) Math.min(bytes.length, (sector + 1) * SECTOR - at);
			if (!tryRead(channel, ByteBuffer.wrap(bytes, from, to - from).slice(), at + from)) {
				if (!badSectors.contains(sector)) {
					return false;
				}
				Arrays.fill(bytes, from, to, (byte) 0);
			}
			from = to;
		}
		return true;
	}

	private static Set<Long> survey(FileChannel channel) throws IOException {
		Set<Long> sectors = new HashSet<>();
		long size = channel.size();
		for (long step = 0; step < size; step += SURVEY_STEP) {
			long end = Math.min(size, step + SURVEY_STEP);
			if (isReadable(channel, step, end)) {
				continue;
			}
			for (long at = step; at < end; at += SECTOR) {
				if (!isReadable(channel, at, Math.min(end, at + SECTOR))) {
					sectors.add(at / SECTOR);
				}
			}
		}
		return sectors;
	}

	private static boolean isPartlyReadable(FileChannel channel) throws IOException {
		long last = channel.size() - 1;
		for (int sample = 0; sample <= SAMPLES && last >= 0; sample++) {
			long at = last * sample / SAMPLES;
			if (isReadable(channel, at, at + 1)) {
				return true;
			}
		}
		return false;
	}

	private static boolean isReadable(FileChannel channel, long from, long to) {
		return tryRead(channel, ByteBuffer.allocate((int) (to - from)), from);
	}

	private static boolean tryRead(FileChannel channel, ByteBuffer bytes, long at) {
		try {
			StoreIo.read(channel, bytes, at);
			return true;
		}
		catch (IOException ex) {
			return false;
		}
	}

	/** The sectors of one file that failed when it was surveyed. */
	private static final class BadSectors {

		private final Set<Long> sectors;

		private Duration age = Duration.ZERO;

		private Duration untried = Duration.ZERO;

		private boolean givenUp;

		BadSectors(Set<Long> sectors) {
			this.sectors = sectors;
		}

	}

}
