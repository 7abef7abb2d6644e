package io.gobridge.mqtt.transport.socket;

import java.io.EOFException;
import java.io.IOException;
import java.util.Objects;

import io.gobridge.mqtt.runtime.ClassNames;

/**
 * The attempt failed at the proxy. The message names the proxy and quotes none of its
 * text, which could repeat the credentials.
 */
public final class ProxyException extends IOException {

	private static final long serialVersionUID = 1L;

	private final Kind kind;

	ProxyException(Kind kind, ProxyServer proxy, String what) {
		super("The proxy " + proxy + " " + what);
		this.kind = kind;
	}

	/**
	 * Names the proxy in a failure of the socket. That failure is not kept as the cause,
	 * which would be taken for one of the broker.
	 */
	public static ProxyException unreachable(ProxyServer proxy, IOException failure) {
		ProxyException named = new ProxyException(Kind.UNREACHABLE, proxy,
				(failure instanceof EOFException) ? "closed the connection without an answer" : "cannot be reached: "
						+ Objects.requireNonNullElse(failure.getMessage(), ClassNames.ofInstance(failure)));
		named.addSuppressed(failure);
		return named;
	}

	/** Whether somebody has to change the configuration. */
	public boolean isPermanent() {
		return this.kind != Kind.UNREACHABLE && this.kind != Kind.BROKER_UNREACHABLE;
	}

	/**
	 * Returns what to do.
	 * @param prefix what the keys of the session begin with
	 * @return a part of a sentence
	 */
	public String remedy(String prefix) {
		return switch (this.kind) {
			case UNREACHABLE -> "check that the proxy is running, and " + prefix + "proxy.url";
			case PROTOCOL -> "check the scheme and the port in " + prefix + "proxy.url";
			case CREDENTIALS -> "check " + prefix + "proxy.username and " + prefix
					+ "proxy.password; NTLM, Kerberos and Digest are not supported";
			case FORBIDDEN -> "allow the broker's host and port at the proxy. Many proxies allow only port 443: "
					+ "use wss there, or mqtts with " + prefix + "ssl.alpn";
			case BROKER_UNREACHABLE -> "check " + prefix + "url, and that the proxy can resolve and reach it";
		};
	}

	enum Kind {

		UNREACHABLE, PROTOCOL, CREDENTIALS, FORBIDDEN, BROKER_UNREACHABLE

	}

}
