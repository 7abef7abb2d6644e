package io.gobridge.mqtt.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

/** Inspects a store directory without opening its store or inboxes. Internal. */
public final class DirectoryProbe {

	private DirectoryProbe() {
	}

	/** Whether a directory has an embedded store. Creates nothing. */
	public static boolean hasStore(Path directory) {
		return Files.exists(directory.resolve(StoreFile.NAME));
	}

	/**
	 * Whether no other process has locked the store's directory, which must exist, and
	 * none of these inboxes is locked.
	 * @throws StoreException if the locks cannot be tested
	 */
	public static boolean isFree(EmbeddedStore store, Collection<Path> inboxes, String keys) {
		try {
			if (store.isRefusing() || store.lock().tryAcquire().lock() == null) {
				return false;
			}
			// Checking an inbox takes its lock briefly. So check only while holding the
			// directory's lock. Otherwise a process that has just claimed the directory
			// could find its inbox locked.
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
