package io.gobridge.mqtt.autoconfigure.properties;

import org.jspecify.annotations.Nullable;

/**
 * TLS of one connection.
 */
public final class SslProperties {

	/**
	 * SSL bundle with trust and key material. Defaults to the trust store of the JVM.
	 */
	private @Nullable String bundle;

	/**
	 * Whether the broker's certificate must match its host name.
	 */
	private boolean verifyHostname = true;

	public @Nullable String getBundle() {
		return this.bundle;
	}

	public void setBundle(@Nullable String bundle) {
		this.bundle = bundle;
	}

	public boolean isVerifyHostname() {
		return this.verifyHostname;
	}

	public void setVerifyHostname(boolean verifyHostname) {
		this.verifyHostname = verifyHostname;
	}

}
