package io.gobridge.mqtt.transport.socket;

import java.io.EOFException;
import java.io.IOException;
import java.util.Objects;

import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.session.ConnectionFailure;

/**
 * A connection attempt has failed at the proxy. The message names the proxy but does not
 * quote its answer, which could repeat the credentials.
 */
public final class ProxyException extends IOException {

	private static final long serialVersionUID = 1L;

	private final Kind kind;

	ProxyException(Kind kind, ProxyServer proxy, String what) {
		super("The proxy " + proxy + " " + what);
		this.kind = kind;
	}

	/**
	 * Creates the exception for a failure of the socket to the proxy. That failure is
	 * attached as a suppressed exception. If it were the cause, it would be mistaken for
	 * a failure to reach the broker.
	 */
	public static ProxyException unreachable(ProxyServer proxy, IOException failure) {
		ProxyException named = new ProxyException(Kind.UNREACHABLE, proxy,
				(failure instanceof EOFException) ? "closed the connection without an answer" : "cannot be reached: "
						+ Objects.requireNonNullElse(failure.getMessage(), ClassNames.ofInstance(failure)));
		named.addSuppressed(failure);
		return named;
	}

	/** Returns the reason that the customer of a provided session is given. */
	public ConnectionFailure failure() {
		return switch (this.kind) {
			case UNREACHABLE -> ConnectionFailure.PROXY_UNREACHABLE;
			case PROTOCOL -> ConnectionFailure.PROXY_PROTOCOL;
			case CREDENTIALS -> ConnectionFailure.PROXY_LOGIN;
			case FORBIDDEN -> ConnectionFailure.PROXY_FORBIDS;
			case BROKER_UNREACHABLE -> ConnectionFailure.NO_TUNNEL;
		};
	}

	/** Whether retrying cannot help until a configuration is changed. */
	public boolean isPermanent() {
		return this.kind != Kind.UNREACHABLE && this.kind != Kind.BROKER_UNREACHABLE;
	}

	/**
	 * Returns the advice for the operator.
	 * @param prefix the prefix of the session's configuration properties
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
