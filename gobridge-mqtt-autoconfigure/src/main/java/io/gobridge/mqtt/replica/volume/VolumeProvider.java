package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/** Opens, lists, renames and deletes the files of a {@link VolumeFileSystem}. */
final class VolumeProvider extends FileSystemProvider {

	/** The placeholder for all timestamps of a file, which a volume does not store. */
	private static final FileTime NO_TIME = FileTime.fromMillis(0);

	private final InboxVolume volume;

	VolumeProvider(InboxVolume volume) {
		this.volume = volume;
	}

	@Override
	public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
			throws IOException {
		if (isDirectory(path)) {
			return new VolumeChannel(this.volume, null);
		}
		boolean mustBeNew = options.contains(StandardOpenOption.CREATE_NEW);
		if (mustBeNew && find(path) != null) {
			throw new FileAlreadyExistsException(path.toString());
		}
		boolean creates = mustBeNew || (options.contains(StandardOpenOption.CREATE) && find(path) == null);
		return new VolumeChannel(this.volume, creates ? create(path) : existing(path));
	}

	@Override
	public SeekableByteChannel newByteChannel(Path path, Set<? extends OpenOption> options,
			FileAttribute<?>... attributes) throws IOException {
		return newFileChannel(path, options, attributes);
	}

	/** Replaces the file. Writing to the stream never waits for the database. */
	@Override
	public OutputStream newOutputStream(Path path, OpenOption... options) throws IOException {
		InboxVolume target = this.volume;
		StoredFile file = create(path);
		return new OutputStream() {

			@Override
			public void write(int value) throws IOException {
				write(new byte[] { (byte) value }, 0, 1);
			}

			@Override
			public void write(byte[] bytes, int from, int length) throws IOException {
				target.append(file, Arrays.copyOfRange(bytes, from, from + length));
			}

		};
	}

	private static boolean isDirectory(Path path) {
		return VolumePath.nameOf(path).isEmpty();
	}

	private StoredFile create(Path path) throws IOException {
		this.volume.lease.checkTenure();
		return this.volume.list((listing) -> listing.create(VolumePath.nameOf(path)));
	}

	private @Nullable StoredFile find(Path path) {
		return this.volume.<@Nullable StoredFile>list((listing) -> listing.find(VolumePath.nameOf(path)));
	}

	private StoredFile existing(Path path) throws NoSuchFileException {
		StoredFile file = find(path);
		if (file == null) {
			throw new NoSuchFileException(path.toString());
		}
		return file;
	}

	@Override
	public DirectoryStream<Path> newDirectoryStream(Path directory, DirectoryStream.Filter<? super Path> filter)
			throws IOException {
		List<Path> files = new ArrayList<>();
		for (String name : this.volume.list(FileListing::names)) {
			if (filter.accept(directory.resolve(name))) {
				files.add(directory.resolve(name));
			}
		}
		return new Entries(files.iterator());
	}

	@Override
	public void delete(Path path) throws IOException {
		change(path, (listing) -> listing.delete(VolumePath.nameOf(path)));
	}

	/** Always atomic, and replaces the target. */
	@Override
	public void move(Path source, Path target, CopyOption... options) throws IOException {
		change(source, (listing) -> listing.rename(VolumePath.nameOf(source), VolumePath.nameOf(target)));
	}

	private void change(Path path, Function<FileListing, Boolean> ifItExists) throws IOException {
		this.volume.lease.checkTenure();
		if (!this.volume.list(ifItExists)) {
			throw new NoSuchFileException(path.toString());
		}
	}

	@Override
	public void checkAccess(Path path, AccessMode... modes) throws IOException {
		if (!isDirectory(path)) {
			existing(path);
		}
	}

	@Override
	public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
			throws IOException {
		return type.cast(
				isDirectory(path) ? new Attributes(true, 0) : new Attributes(false, this.volume.size(existing(path))));
	}

	@Override
	public FileStore getFileStore(Path path) throws IOException {
		throw new IOException("A database does not tell how much room it has");
	}

	@Override
	public String getScheme() {
		throw new UnsupportedOperationException();
	}

	@Override
	public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
		throw new UnsupportedOperationException();
	}

	@Override
	public FileSystem getFileSystem(URI uri) {
		throw new UnsupportedOperationException();
	}

	@Override
	public Path getPath(URI uri) {
		throw new UnsupportedOperationException();
	}

	@Override
	public void createDirectory(Path directory, FileAttribute<?>... attributes) {
		throw new UnsupportedOperationException();
	}

	@Override
	public void copy(Path source, Path target, CopyOption... options) {
		throw new UnsupportedOperationException();
	}

	@Override
	public boolean isSameFile(Path one, Path other) {
		throw new UnsupportedOperationException();
	}

	@Override
	public boolean isHidden(Path path) {
		throw new UnsupportedOperationException();
	}

	/**
	 * Supports the basic view, which {@link Files#move} needs for a move from another
	 * file system.
	 */
	@Override
	public <V extends FileAttributeView> @Nullable V getFileAttributeView(Path path, Class<V> type,
			LinkOption... options) {
		return (type == BasicFileAttributeView.class) ? type.cast(new View(path)) : null;
	}

	@Override
	public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
		throw new UnsupportedOperationException();
	}

	@Override
	public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
		throw new UnsupportedOperationException();
	}

	private record View(Path path) implements BasicFileAttributeView {

		@Override
		public String name() {
			return "basic";
		}

		@Override
		public BasicFileAttributes readAttributes() throws IOException {
			return Files.readAttributes(this.path, BasicFileAttributes.class);
		}

		/** Does nothing, since a volume stores no timestamps. */
		@Override
		public void setTimes(@Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created) {
		}

	}

	private record Entries(Iterator<Path> iterator) implements DirectoryStream<Path> {

		@Override
		public void close() {
		}

	}

	private record Attributes(boolean isDirectory, boolean isRegularFile, boolean isSymbolicLink, boolean isOther,
			long size, FileTime lastModifiedTime, FileTime lastAccessTime, FileTime creationTime,
			@Nullable Object fileKey) implements BasicFileAttributes {

		Attributes(boolean isDirectory, long size) {
			this(isDirectory, !isDirectory, false, false, size, NO_TIME, NO_TIME, NO_TIME, null);
		}

	}

}
