package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;

import io.gobridge.mqtt.runtime.Overdraft;
import org.jspecify.annotations.Nullable;

/** An open file of a {@link VolumeFileSystem}. For one thread at a time. */
final class VolumeChannel extends FileChannel {

	private static final FrameTable.Row NOTHING = new FrameTable.Row(0, new byte[0]);

	private final InboxVolume volume;

	/** The open file, or {@code null} for the directory, which can only be synced. */
	private final @Nullable StoredFile file;

	/**
	 * The bytes last fetched from the database. Rows are fetched whole, so a large row
	 * serves several reads.
	 */
	private FrameTable.Row cached = NOTHING;

	private long position;

	VolumeChannel(InboxVolume volume, @Nullable StoredFile file) {
		this.volume = volume;
		this.file = file;
	}

	private StoredFile file() throws IOException {
		this.volume.lease.checkTenure();
		if (this.file == null) {
			throw new IOException("Is a directory");
		}
		return this.file;
	}

	@Override
	public int read(ByteBuffer target, long at) throws IOException {
		long end = Math.min(size(), at + target.remaining());
		if (end <= at) {
			return target.hasRemaining() ? -1 : 0;
		}
		if (at < this.cached.key() || at >= this.cached.end()) {
			this.cached = this.volume.read(file(), at, end);
		}
		int length = (int) (Math.min(end, this.cached.end()) - at);
		target.put(this.cached.content(), (int) (at - this.cached.key()), length);
		if (Overdraft.isLarge(length)) {
			// Each open file would otherwise keep a large part of a payload in the heap.
			int read = (int) (at + length - this.cached.key());
			byte[] content = this.cached.content();
			this.cached = new FrameTable.Row(at + length, Arrays.copyOfRange(content, read, content.length));
		}
		return length;
	}

	@Override
	public int read(ByteBuffer target) throws IOException {
		int length = read(target, this.position);
		this.position += Math.max(0, length);
		return length;
	}

	@Override
	public int write(ByteBuffer source, long at) throws IOException {
		byte[] bytes = new byte[source.remaining()];
		source.get(bytes);
		if (at < this.cached.end()) {
			this.cached = NOTHING;
		}
		this.volume.write(file(), at, bytes);
		return bytes.length;
	}

	@Override
	public int write(ByteBuffer source) throws IOException {
		int length = write(source, this.position);
		this.position += length;
		return length;
	}

	@Override
	public long position() {
		return this.position;
	}

	@Override
	public FileChannel position(long position) {
		this.position = position;
		return this;
	}

	@Override
	public long size() throws IOException {
		return this.volume.size(file());
	}

	@Override
	public FileChannel truncate(long size) throws IOException {
		this.cached = NOTHING;
		this.volume.truncate(file(), size);
		return this;
	}

	@Override
	public void force(boolean metaData) throws IOException {
		if (this.file != null) {
			this.volume.sync(this.file);
		}
		else {
			this.volume.sync();
		}
	}

	@Override
	protected void implCloseChannel() {
		this.cached = NOTHING;
	}

	@Override
	public long read(ByteBuffer[] targets, int offset, int length) {
		throw new UnsupportedOperationException();
	}

	@Override
	public long write(ByteBuffer[] sources, int offset, int length) {
		throw new UnsupportedOperationException();
	}

	@Override
	public long transferTo(long at, long count, WritableByteChannel target) {
		throw new UnsupportedOperationException();
	}

	@Override
	public long transferFrom(ReadableByteChannel source, long at, long count) {
		throw new UnsupportedOperationException();
	}

	@Override
	public MappedByteBuffer map(MapMode mode, long at, long size) {
		throw new UnsupportedOperationException();
	}

	@Override
	public FileLock lock(long at, long size, boolean shared) {
		throw new UnsupportedOperationException();
	}

	@Override
	public FileLock tryLock(long at, long size, boolean shared) {
		throw new UnsupportedOperationException();
	}

}
