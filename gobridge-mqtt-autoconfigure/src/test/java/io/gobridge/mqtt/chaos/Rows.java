package io.gobridge.mqtt.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * A file that stands for the application's table. Each row is written by one system call,
 * so that it survives the process.
 */
final class Rows {

	private static final int BYTES = Integer.BYTES + Long.BYTES;

	private final FileChannel file;

	/** Opens the rows that lie beside the file of handled messages. */
	Rows(Path handled) {
		try {
			this.file = FileChannel.open(beside(handled), StandardOpenOption.CREATE, StandardOpenOption.WRITE,
					StandardOpenOption.APPEND);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static Path beside(Path handled) {
		return handled.resolveSibling("rows");
	}

	void add(Row row) {
		try {
			this.file.write(ByteBuffer.allocate(BYTES).putInt(row.number()).putLong(row.receivedAt()).flip());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	static List<Row> read(Path handled) {
		List<Row> rows = new ArrayList<>();
		try {
			for (ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(beside(handled))); bytes.remaining() >= BYTES;) {
				rows.add(new Row(bytes.getInt(), bytes.getLong()));
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return rows;
	}

	/**
	 * A message that was handled.
	 *
	 * @param receivedAt in milliseconds of the epoch
	 */
	record Row(int number, long receivedAt) {
	}

}
