package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;

import io.gobridge.mqtt.store.DiskFaults.Operation;
import org.jspecify.annotations.Nullable;

/**
 * A channel of a {@link PowerLossDisk}.
 */
final class PowerLossChannel extends FileChannel {

	private final PowerLossDisk disk;

	private final Path path;

	/** The file keeps it when it gets another name. */
	private final Object file;

	/** Null for a directory, which can only be synced. */
	private final FileChannel delegate;

	PowerLossChannel(PowerLossDisk disk, Path path, FileChannel delegate) {
		this.disk = disk;
		this.path = path;
		this.file = disk.key(path);
		this.delegate = delegate;
	}

	@Override
	public void force(boolean metaData) throws IOException {
		this.disk.faults().before(Operation.SYNC);
		boolean directory = this.delegate == null;
		if (directory) {
			this.disk.faults().beforeDirectorySync();
		}
		if (!this.disk.losesPower()) {
			return;
		}
		if (directory) {
			this.disk.forced(this.path);
			return;
		}
		this.delegate.force(metaData);
		ByteBuffer content = ByteBuffer.allocate((int) this.delegate.size());
		StoreIo.read(this.delegate, content, 0);
		this.disk.forced(this.file, content.array());
	}

	@Override
	public int write(ByteBuffer source, long position) throws IOException {
		this.disk.faults().before(Operation.WRITE);
		long room = DiskFaults.wholeBlocks(this.delegate.size()) - position;
		if (source.remaining() > room && !this.disk.isFull()) {
			room += this.disk.faults().free();
		}
		if (source.remaining() > room) {
			// As on a real disk, the last block is filled first.
			this.delegate.write(source.slice().limit((int) Math.max(room, 0)), position);
			throw this.disk.faults().refuseWrite();
		}
		int written = this.delegate.write(source, position);
		this.disk.written();
		return written;
	}

	@Override
	public FileChannel truncate(long size) throws IOException {
		this.disk.faults().before(Operation.WRITE);
		this.delegate.truncate(size);
		this.disk.written();
		return this;
	}

	@Override
	public int read(ByteBuffer target, long position) throws IOException {
		this.disk.faults().beforeRead(this.file, position, target.remaining());
		return this.delegate.read(target, position);
	}

	@Override
	public long size() throws IOException {
		this.disk.faults().before(Operation.INSPECT);
		return this.delegate.size();
	}

	@Override
	public @Nullable FileLock tryLock(long position, long size, boolean shared) throws IOException {
		return this.delegate.tryLock(position, size, shared);
	}

	@Override
	protected void implCloseChannel() throws IOException {
		if (this.delegate != null) {
			this.delegate.close();
		}
	}

	@Override
	public int read(ByteBuffer target) throws IOException {
		int read = read(target, this.delegate.position());
		this.delegate.position(this.delegate.position() + Math.max(read, 0));
		return read;
	}

	@Override
	public long read(ByteBuffer[] targets, int offset, int length) {
		throw new UnsupportedOperationException();
	}

	@Override
	public int write(ByteBuffer source) throws IOException {
		int written = write(source, this.delegate.position());
		this.delegate.position(this.delegate.position() + written);
		return written;
	}

	@Override
	public long write(ByteBuffer[] sources, int offset, int length) {
		throw new UnsupportedOperationException();
	}

	@Override
	public long position() {
		throw new UnsupportedOperationException();
	}

	@Override
	public FileChannel position(long position) {
		throw new UnsupportedOperationException();
	}

	@Override
	public long transferTo(long position, long count, WritableByteChannel target) {
		throw new UnsupportedOperationException();
	}

	@Override
	public long transferFrom(ReadableByteChannel source, long position, long count) {
		throw new UnsupportedOperationException();
	}

	@Override
	public MappedByteBuffer map(MapMode mode, long position, long size) {
		throw new UnsupportedOperationException();
	}

	@Override
	public FileLock lock(long position, long size, boolean shared) {
		throw new UnsupportedOperationException();
	}

}
