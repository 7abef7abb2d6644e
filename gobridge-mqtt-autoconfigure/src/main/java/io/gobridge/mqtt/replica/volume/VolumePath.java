package io.gobridge.mqtt.replica.volume;

import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;

import org.jspecify.annotations.Nullable;

/**
 * The directory of a {@link VolumeFileSystem}, or a file in it.
 *
 * @param system its file system
 * @param name empty for the directory
 * @param isAbsolute {@code false} for a bare name
 */
record VolumePath(VolumeFileSystem system, String name, boolean isAbsolute) implements Path {

	static String nameOf(Path path) {
		if (path instanceof VolumePath own) {
			return own.name;
		}
		throw new ProviderMismatchException();
	}

	@Override
	public FileSystem getFileSystem() {
		return this.system;
	}

	@Override
	public Path getFileName() {
		return new VolumePath(this.system, this.name.isEmpty() ? "database" : this.name, false);
	}

	@Override
	public @Nullable Path getParent() {
		return (this.isAbsolute && !this.name.isEmpty()) ? this.system.directory() : null;
	}

	@Override
	public Path resolve(Path other) {
		return new VolumePath(this.system, nameOf(other), true);
	}

	@Override
	public int compareTo(Path other) {
		return this.name.compareTo(nameOf(other));
	}

	/**
	 * Describes the location for log and error messages, in place of a path on a disk.
	 */
	@Override
	public String toString() {
		if (!this.isAbsolute) {
			return this.name;
		}
		return this.name.isEmpty() ? this.system.toString() : this.system + "/" + this.name;
	}

	@Override
	public Path getRoot() {
		throw new UnsupportedOperationException();
	}

	@Override
	public int getNameCount() {
		throw new UnsupportedOperationException();
	}

	@Override
	public Path getName(int index) {
		throw new UnsupportedOperationException();
	}

	@Override
	public Path subpath(int beginIndex, int endIndex) {
		throw new UnsupportedOperationException();
	}

	@Override
	public boolean startsWith(Path other) {
		throw new UnsupportedOperationException();
	}

	@Override
	public boolean endsWith(Path other) {
		throw new UnsupportedOperationException();
	}

	@Override
	public Path normalize() {
		throw new UnsupportedOperationException();
	}

	@Override
	public Path relativize(Path other) {
		throw new UnsupportedOperationException();
	}

	@Override
	public URI toUri() {
		throw new UnsupportedOperationException();
	}

	@Override
	public Path toAbsolutePath() {
		throw new UnsupportedOperationException();
	}

	@Override
	public Path toRealPath(LinkOption... options) {
		throw new UnsupportedOperationException();
	}

	@Override
	public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
		throw new UnsupportedOperationException();
	}

}
