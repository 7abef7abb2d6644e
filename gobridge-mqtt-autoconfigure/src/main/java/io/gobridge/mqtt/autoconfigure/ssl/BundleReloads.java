package io.gobridge.mqtt.autoconfigure.ssl;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Passes the reloads of SSL bundles to the sessions that use them. Spring Boot cannot
 * remove an update handler when a session is removed. All sessions therefore share one
 * update handler per bundle. Thread-safe.
 */
public final class BundleReloads {

	private final Supplier<@Nullable SslBundles> bundles;

	private final Set<String> watched = ConcurrentHashMap.newKeySet();

	/** The sessions that get reloads, by session name. */
	private final Map<String, Follower> followers = new ConcurrentHashMap<>();

	public BundleReloads(Supplier<@Nullable SslBundles> bundles) {
		this.bundles = bundles;
	}

	/**
	 * Registers a session for the reloads of its SSL bundle, if it has a reloadable
	 * bundle.
	 */
	public void follow(ManagedSession session) {
		if (!(session.settings().sslSocketFactory() instanceof ReloadedBundle bundle)) {
			return;
		}
		SslBundles all = this.bundles.get();
		String name = (all != null) ? bundle.nameIn(all) : null;
		if (all != null && name != null) {
			this.followers.put(session.name(), new Follower(name, bundle, session));
			if (this.watched.add(name)) {
				all.addBundleUpdateHandler(name, (updated) -> reload(name, updated));
			}
		}
	}

	/** Stops passing reloads to a session that has been removed. */
	public void forget(String session) {
		this.followers.remove(session);
	}

	private void reload(String name, SslBundle updated) {
		for (Follower follower : this.followers.values()) {
			if (follower.bundleName().equals(name)) {
				follower.bundle().reload(updated, follower.session());
			}
		}
	}

	private record Follower(String bundleName, ReloadedBundle bundle, ManagedSession session) {
	}

}
