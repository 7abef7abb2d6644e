package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;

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

	/**
	 * Protocol names to offer in the TLS handshake (ALPN). AWS IoT Core needs
	 * 'x-amzn-mqtt-ca' for client certificates on port 443.
	 */
	private List<String> alpn = new ArrayList<>();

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

	public List<String> getAlpn() {
		return this.alpn;
	}

	public void setAlpn(List<String> alpn) {
		this.alpn = alpn;
	}

}
