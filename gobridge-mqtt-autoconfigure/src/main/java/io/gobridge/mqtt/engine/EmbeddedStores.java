package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.outbox.EmbeddedOutbox;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.store.EmbeddedStore;
import org.jspecify.annotations.Nullable;

/**
 * The embedded stores of this virtual machine. All sessions and application contexts
 * share one store per directory: otherwise several contexts in one process, as in a test
 * context cache, would lock each other out. It is closed after its last use.
 */
public final class EmbeddedStores {

	private static final Mutex lock = new Mutex();

	private static final Map<Path, Shared> stores = new HashMap<>();

	private EmbeddedStores() {
	}

	/**
	 * Starts using the store of a directory. Touches no file.
	 * @param directory the directory, which need not exist yet
	 * @param keys the prefix of the session's property keys, for messages
	 * @return the use of the store; close it after use
	 */
	public static Use use(Path directory, String keys) {
		Path canonical = canonical(directory);
		return lock.get(() -> {
			Shared shared = stores.computeIfAbsent(canonical, (path) -> new Shared(new EmbeddedStore(path, keys)));
			shared.users++;
			return new Use(canonical, shared);
		});
	}

	/**
	 * Makes different paths to one directory equal, for example through a symbolic link,
	 * even before it exists.
	 */
	public static Path canonical(Path directory) {
		Path absolute = directory.toAbsolutePath().normalize();
		@Nullable Path existing = absolute;
		while (existing != null) {
			try {
				return existing.toRealPath().resolve(existing.relativize(absolute)).normalize();
			}
			catch (IOException ex) {
				// Missing or not accessible: try its parent.
				existing = existing.getParent();
			}
		}
		return absolute;
	}

	private static final class Shared {

		private final EmbeddedStore store;

		/** By outbox name, for as long as an outbox can use them. Guarded by itself. */
		private final Map<String, WeakReference<EmbeddedOutbox.Place>> outboxes = new HashMap<>();

		/** Lets one context at a time take the directory over. */
		private final Mutex takeovers = new Mutex();

		private int users;

		Shared(EmbeddedStore store) {
			this.store = store;
		}

	}

	/**
	 * One use of a store.
	 */
	public static final class Use implements AutoCloseable {

		private final Path path;

		private final Shared shared;

		private final EmbeddedStore store;

		private final AtomicBoolean closed = new AtomicBoolean();

		private Use(Path path, Shared shared) {
			this.path = path;
			this.shared = shared;
			this.store = shared.store.view();
		}

		/** The canonical directory. */
		public Path path() {
			return this.path;
		}

		public EmbeddedStore store() {
			return this.store;
		}

		Mutex takeovers() {
			return this.shared.takeovers;
		}

		/** The state shared by the outboxes with this name. */
		public EmbeddedOutbox.Place outbox(String name) {
			Map<String, WeakReference<EmbeddedOutbox.Place>> places = this.shared.outboxes;
			synchronized (places) {
				places.values().removeIf((unused) -> unused.refersTo(null));
				WeakReference<EmbeddedOutbox.Place> known = places.get(name);
				EmbeddedOutbox.Place used = (known != null) ? known.get() : null;
				EmbeddedOutbox.Place place = (used != null) ? used : new EmbeddedOutbox.Place();
				places.put(name, new WeakReference<>(place));
				return place;
			}
		}

		@Override
		public void close() {
			if (!this.closed.compareAndSet(false, true)) {
				return;
			}
			this.store.close();
			lock.run(() -> {
				this.shared.users--;
				if (this.shared.users == 0) {
					stores.remove(this.path);
					// Within the lock, so that the next user finds the file released.
					this.shared.store.close();
				}
			});
		}

	}

}
