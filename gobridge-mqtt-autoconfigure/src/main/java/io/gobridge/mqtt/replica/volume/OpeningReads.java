package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Caches what an inbox reads while it opens. That shortens a takeover, and with it the
 * time in which no replica may be receiving messages. The inbox asks for the size and
 * header of each file, so these are fetched in bulk. The inbox also scans a few files
 * several times in small steps, so those files are read whole. The cache is valid until
 * the first write. For one thread at a time.
 */
final class OpeningReads {

	/** The most bytes to cache: enough for a whole segment file of the inbox. */
	private static final long MAX_BYTES = 12 << 20;

	/**
	 * The caches of all sessions take at most 1/32 of the heap, since the JDBC driver
	 * needs several times the bytes that it returns.
	 */
	private static final int SHARE_OF_HEAP = 32;

	private static final int FILES_PER_STATEMENT = 250;

	private final FrameTable table;

	private final long maxBytes;

	private final Map<Long, FrameTable.Head> heads = new HashMap<>();

	private final Map<Long, FrameTable.Row> read = new HashMap<>();

	/**
	 * Reads the size and the first bytes of each file.
	 * @param sessions how many sessions may open their inboxes at the same time
	 */
	OpeningReads(FrameTable table, List<Long> files, int sessions) throws IOException {
		this.table = table;
		this.maxBytes = Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP / sessions);
		for (int from = 0; from < files.size(); from += FILES_PER_STATEMENT) {
			table.heads(files.subList(from, Math.min(from + FILES_PER_STATEMENT, files.size())))
				.forEach((head) -> this.heads.put(head.file(), head));
		}
	}

	long size(long file) {
		return Objects.requireNonNull(this.heads.get(file)).size();
	}

	FrameTable.Row read(long file, long from, long to) throws IOException {
		FrameTable.Head head = this.heads.get(file);
		if (head == null || to - from > this.maxBytes) {
			return this.table.read(file, from, to);
		}
		if (to <= head.bytes().length) {
			return new FrameTable.Row(0, head.bytes());
		}
		FrameTable.Row row = this.read.get(file);
		if (row == null || from < row.key() || to > row.end()) {
			long start = (to <= this.maxBytes) ? 0 : from;
			long end = Math.min(head.size(), start + this.maxBytes);
			this.read.remove(file);
			if (this.read.values().stream().mapToLong((kept) -> kept.content().length).sum() + end
					- start > this.maxBytes) {
				this.read.clear();
			}
			row = this.table.read(file, start, end);
			this.read.put(file, row);
		}
		// Return a copy of the range: a channel caches the result, and would keep the
		// whole file in memory.
		return new FrameTable.Row(from,
				Arrays.copyOfRange(row.content(), (int) (from - row.key()), (int) (to - row.key())));
	}

}
