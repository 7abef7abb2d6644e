package io.gobridge.mqtt.inbox.queue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A sorted set of sequence numbers, each with a fixed number of further values. It keeps
 * them in short primitive arrays, so even a million entries have little memory overhead,
 * and a change copies at most one array. For one thread at a time.
 */
public final class SequenceTable {

	private static final int CHUNK_ROWS = 128;

	/** The chunks in ascending order of their sequence numbers. No chunk is empty. */
	private final List<Chunk> chunks = new ArrayList<>(0);

	private final int width;

	private int size;

	/** Creates a table with {@code columns} values for each sequence number. */
	public SequenceTable(int columns) {
		this.width = 1 + columns;
	}

	public int size() {
		return this.size;
	}

	public boolean isEmpty() {
		return this.size == 0;
	}

	/** The lowest sequence number, or {@link Long#MAX_VALUE} if there is none. */
	public long first() {
		return isEmpty() ? Long.MAX_VALUE : this.chunks.get(0).sequence(0);
	}

	boolean contains(long sequence) {
		return !isEmpty() && this.chunks.get(chunkOf(sequence)).find(sequence) >= 0;
	}

	/** Adds a sequence number, or replaces its values. */
	public void put(long sequence, long... values) {
		if (isEmpty()) {
			this.chunks.add(new Chunk());
		}
		int index = chunkOf(sequence);
		Chunk chunk = this.chunks.get(index);
		int row = chunk.find(sequence);
		if (row < 0) {
			row = -row - 1;
			if (chunk.rows == CHUNK_ROWS) {
				// If the new row comes last, start an empty chunk instead of halving the
				// full chunk. Adding numbers in ascending order then leaves all chunks
				// full.
				int kept = (row == CHUNK_ROWS) ? CHUNK_ROWS : CHUNK_ROWS / 2;
				Chunk upper = chunk.splitAt(kept);
				this.chunks.add(index + 1, upper);
				if (row >= kept) {
					chunk = upper;
					row -= kept;
				}
			}
			chunk.insert(row, sequence);
			this.size++;
		}
		System.arraycopy(values, 0, chunk.cells, row * this.width + 1, values.length);
	}

	/** The values of a sequence number that is in the table. */
	long[] get(long sequence) {
		Chunk chunk = this.chunks.get(chunkOf(sequence));
		int from = chunk.find(sequence) * this.width;
		return Arrays.copyOfRange(chunk.cells, from + 1, from + this.width);
	}

	/** Removes a sequence number, and returns whether it was in the table. */
	public boolean remove(long sequence) {
		if (isEmpty()) {
			return false;
		}
		int index = chunkOf(sequence);
		Chunk chunk = this.chunks.get(index);
		int row = chunk.find(sequence);
		if (row < 0) {
			return false;
		}
		chunk.delete(row);
		if (chunk.rows == 0) {
			this.chunks.remove(index);
		}
		this.size--;
		return true;
	}

	void clear() {
		this.chunks.clear();
		this.size = 0;
	}

	/**
	 * The lowest sequence number that is at least the given number, or
	 * {@link Long#MAX_VALUE} if there is none.
	 */
	public long ceiling(long sequence) {
		for (int index = chunkOf(sequence); index < this.chunks.size(); index++) {
			Chunk chunk = this.chunks.get(index);
			int found = chunk.find(sequence);
			int row = (found >= 0) ? found : -found - 1;
			if (row < chunk.rows) {
				return chunk.sequence(row);
			}
		}
		return Long.MAX_VALUE;
	}

	/**
	 * Visits the sequence numbers in ascending order. The action must not change the
	 * table.
	 */
	void forEach(LongConsumer action) {
		for (Chunk chunk : this.chunks) {
			for (int row = 0; row < chunk.rows; row++) {
				action.accept(chunk.sequence(row));
			}
		}
	}

	/**
	 * Encodes the differences between the sequence numbers as variable-length integers:
	 * seven bits to a byte, lowest first. The top bit says that another byte follows.
	 */
	byte[] pack() {
		ByteArrayOutputStream packed = new ByteArrayOutputStream(this.size);
		ByteBuffer part = ByteBuffer.allocate(10 * CHUNK_ROWS);
		long previous = 0;
		for (Chunk chunk : this.chunks) {
			for (int row = 0; row < chunk.rows; row++) {
				long distance = chunk.sequence(row) - previous;
				previous += distance;
				for (; distance > 0x7F; distance >>>= 7) {
					part.put((byte) (distance | 0x80));
				}
				part.put((byte) distance);
			}
			packed.write(part.array(), 0, part.position());
			part.clear();
		}
		return packed.toByteArray();
	}

	/** Adds the sequence numbers that {@link #pack()} has returned. */
	void addPacked(byte[] packed) {
		long sequence = 0;
		int shift = 0;
		for (byte next : packed) {
			sequence += (next & 0x7FL) << shift;
			shift += 7;
			if (next >= 0) {
				put(sequence);
				shift = 0;
			}
		}
	}

	/**
	 * The index of the last chunk that begins at or before a sequence number, or 0 if
	 * there is no such chunk.
	 */
	private int chunkOf(long sequence) {
		int low = 0;
		int high = this.chunks.size() - 1;
		while (low < high) {
			int middle = (low + high + 1) >>> 1;
			if (this.chunks.get(middle).sequence(0) <= sequence) {
				low = middle;
			}
			else {
				high = middle - 1;
			}
		}
		return low;
	}

	private final class Chunk {

		private long[] cells = new long[SequenceTable.this.width];

		private int rows;

		long sequence(int row) {
			return this.cells[cell(row)];
		}

		private int cell(int row) {
			return row * SequenceTable.this.width;
		}

		/**
		 * Finds the row of a sequence number, with the result convention of
		 * {@link Arrays#binarySearch(long[], long)}.
		 */
		int find(long sequence) {
			int low = 0;
			int high = this.rows - 1;
			while (low <= high) {
				int middle = (low + high) >>> 1;
				long found = sequence(middle);
				if (found == sequence) {
					return middle;
				}
				if (found < sequence) {
					low = middle + 1;
				}
				else {
					high = middle - 1;
				}
			}
			return -low - 1;
		}

		void insert(int row, long sequence) {
			if (cell(this.rows) == this.cells.length) {
				resize(Math.min(CHUNK_ROWS, 2 * this.rows));
			}
			System.arraycopy(this.cells, cell(row), this.cells, cell(row + 1), cell(this.rows - row));
			this.cells[cell(row)] = sequence;
			this.rows++;
		}

		void delete(int row) {
			this.rows--;
			System.arraycopy(this.cells, cell(row + 1), this.cells, cell(row), cell(this.rows - row));
			if (cell(2 * this.rows) < this.cells.length) {
				resize(this.rows + this.rows / 4);
			}
		}

		/** Moves the rows from the given one on into a new chunk. */
		Chunk splitAt(int row) {
			Chunk upper = new Chunk();
			upper.rows = this.rows - row;
			upper.cells = Arrays.copyOfRange(this.cells, cell(row), cell(this.rows + 1));
			this.rows = row;
			return upper;
		}

		private void resize(int capacity) {
			this.cells = Arrays.copyOf(this.cells, cell(capacity));
		}

	}

}
