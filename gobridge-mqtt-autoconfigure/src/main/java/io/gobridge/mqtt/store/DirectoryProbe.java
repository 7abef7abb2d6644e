package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

/** Looks at a store directory without opening its files. Internal. */
public final class DirectoryProbe {

	private DirectoryProbe() {
	}

	/** Whether a directory has an embedded store. Creates nothing. */
	public static boolean hasStore(Path directory) {
		return Files.exists(directory.resolve(StoreFile.NAME));
	}

	/**
	 * Whether no other process has an existing directory, and nobody has these inboxes.
	 * @throws StoreException if it cannot be locked
	 */
	public static boolean isFree(EmbeddedStore store, Collection<Path> inboxes, String keys) {
		try {
			if (store.isRefusing() || store.lock().tryAcquire().lock() == null) {
				return false;
			}
			// Under the directory's lock, for the reason that DirectoryClaim gives.
			try {
				for (Path inbox : inboxes) {
					if (StoreLock.holderOf(inbox) != null) {
						return false;
					}
				}
				return true;
			}
			finally {
				store.lock().release();
			}
		}
		catch (IOException ex) {
			throw new StoreFailures(store.directory(), keys).io("opened", ex);
		}
	}

}
