package io.gobridge.mqtt.autoconfigure.ssl;

import java.util.function.Supplier;

import javax.net.ssl.SSLSocketFactory;

import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * The latest version of a session's SSL bundle: each connection attempt uses the current
 * one, and a connected session reconnects when Boot has reloaded the bundle. Handlers get
 * their drain timeout first, and the broker keeps the session.
 */
public final class ReloadedBundle implements Supplier<@Nullable SSLSocketFactory> {

	private static final Logger logger = LoggerFactory.getLogger(ReloadedBundle.class);

	private final SslBundle first;

	private final @Nullable String name;

	private volatile SSLSocketFactory current;

	/**
	 * Creates the supplier for a bundle.
	 * @param bundle the bundle
	 * @param name its name, or {@code null} if it has none
	 * @throws io.gobridge.mqtt.session.InvalidSettingException if it cannot be used
	 */
	public ReloadedBundle(SslBundle bundle, @Nullable String name) {
		this.first = bundle;
		this.name = name;
		this.current = new BundleSocketFactory(bundle, name);
	}

	@Override
	public SSLSocketFactory get() {
		return this.current;
	}

	/** Returns {@code null} if the bundle comes from connection details instead. */
	@Nullable String nameIn(SslBundles bundles) {
		return (this.name != null && bundles.getBundleNames().contains(this.name)
				&& bundles.getBundle(this.name) == this.first) ? this.name : null;
	}

	void reload(SslBundle updated, ManagedSession session) {
		try {
			this.current = new BundleSocketFactory(updated, this.name);
		}
		catch (RuntimeException ex) {
			logger.error("Session '{}': the SSL bundle '{}' was reloaded and cannot be used, so the "
					+ "previous one stays in use. Correct its files ({}ssl.bundle), and it is reloaded " + "again",
					session.name(), this.name, session.keys().own(), ex);
			return;
		}
		if (session.isRunning()) {
			logger.info("Session '{}' reconnects with the reloaded SSL bundle '{}'", session.name(), this.name);
			session.reconnect();
		}
	}

}
