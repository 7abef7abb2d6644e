package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.store.SharedVolume;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Presents an {@link InboxVolume} as a file system with one directory, so that the inbox
 * runs the same code on a database as on a disk. The file system and its paths, provider
 * and channels support only the operations that the inbox uses.
 */
final class VolumeFileSystem extends FileSystem implements SharedVolume {

	private static final Logger logger = LoggerFactory.getLogger(VolumeFileSystem.class);

	private final InboxVolume volume;

	private final VolumeProvider provider;

	private final String location;

	VolumeFileSystem(InboxVolume volume, String location) {
		this.volume = volume;
		this.provider = new VolumeProvider(volume);
		this.location = location;
	}

	Path directory() {
		return new VolumePath(this, "", true);
	}

	@Override
	public boolean isLeased() {
		return this.volume.lease.isConfirmed();
	}

	@Override
	public boolean awaitRecent(BooleanSupplier cancelled) {
		return this.volume.lag.awaitRecent(cancelled);
	}

	@Override
	public boolean awaitStored(BooleanSupplier cancelled) {
		return this.volume.lag.awaitStored(cancelled);
	}

	@Override
	public @Nullable String obstacle() {
		return this.volume.lease.obstacle();
	}

	@Override
	public long renewals() {
		return LeaseRow.renewals(this.volume.lease.fence().beat());
	}

	@Override
	public long survivingRenewals() {
		return this.volume.lease.survivingRenewals();
	}

	@Override
	public void unlessErased(Runnable report) {
		this.volume.lease.unlessErased(report);
	}

	@Override
	public void flush() {
		try {
			this.volume.sync();
			this.volume.deleteUnneeded();
		}
		catch (IOException ex) {
			logger.debug("The tenure is over, so the next leader continues from what is stored", ex);
		}
	}

	@Override
	public FileSystemProvider provider() {
		return this.provider;
	}

	@Override
	public Path getPath(String first, String... more) {
		return new VolumePath(this, first + String.join("", more), false);
	}

	@Override
	public Set<String> supportedFileAttributeViews() {
		return Set.of("basic");
	}

	@Override
	public boolean isOpen() {
		return true;
	}

	@Override
	public boolean isReadOnly() {
		return false;
	}

	@Override
	public String getSeparator() {
		return "/";
	}

	@Override
	public String toString() {
		return this.location;
	}

	@Override
	public void close() {
		throw new UnsupportedOperationException();
	}

	@Override
	public Iterable<Path> getRootDirectories() {
		throw new UnsupportedOperationException();
	}

	@Override
	public Iterable<FileStore> getFileStores() {
		throw new UnsupportedOperationException();
	}

	@Override
	public PathMatcher getPathMatcher(String syntaxAndPattern) {
		throw new UnsupportedOperationException();
	}

	@Override
	public UserPrincipalLookupService getUserPrincipalLookupService() {
		throw new UnsupportedOperationException();
	}

	@Override
	public WatchService newWatchService() {
		throw new UnsupportedOperationException();
	}

}
