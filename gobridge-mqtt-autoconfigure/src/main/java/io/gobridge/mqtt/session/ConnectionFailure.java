package io.gobridge.mqtt.session;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The reasons why a connection fails or ends, each with the sentence that the customer of
 * a provided session reads. A sentence names no property and no class, and quotes nothing
 * that a server has sent. Internal.
 */
public enum ConnectionFailure {

	/** The cause is a store, a bean or a limit of the application. */
	INTERNAL(CustomerView.WITHHELD),

	// The network

	/** The lookup of the name has failed. */
	UNKNOWN_HOST("The broker's host name was not found."),

	/** The host has refused the TCP connection. */
	PORT_REFUSED("Nothing accepts connections at the broker's host and port."),

	/** There is no route to the host, or the network has failed in another way. */
	UNREACHABLE("The broker cannot be reached."),

	/** The connect timeout has passed. */
	NO_ANSWER("The broker did not answer in time."),

	/** The socket has ended before a CONNACK. */
	CLOSED_WITHOUT_ANSWER("The broker closed the connection without an answer, as when the port needs TLS, "
			+ "or the broker refuses the login or the version of MQTT."),

	// A proxy

	/** The socket to the proxy has failed. */
	PROXY_UNREACHABLE("The proxy cannot be reached."),

	/** The proxy's answer is not HTTP or SOCKS5, whichever was expected. */
	PROXY_PROTOCOL("The proxy speaks another protocol than its address says."),

	/** The proxy wants credentials, or other credentials. */
	PROXY_LOGIN("The proxy refused the login."),

	/** The proxy's rules forbid the tunnel. */
	PROXY_FORBIDS("The proxy does not allow connections to the broker's host and port."),

	/** The proxy cannot reach the broker, or has not answered in time. */
	NO_TUNNEL("The proxy did not open a connection to the broker."),

	/** The application refuses to send the credentials to a remote proxy without TLS. */
	PLAINTEXT_LOGIN("The login would reach the proxy unencrypted, so the broker's address must use TLS."),

	// TLS

	/** No chain leads from the certificate to the trust store. */
	CERTIFICATE_UNTRUSTED("The broker's certificate is not signed by a trusted authority."),

	/** A certificate of the chain is outside its period of validity. */
	CERTIFICATE_EXPIRED("The broker's certificate has expired, or is not valid yet."),

	/** The verification of the host name has failed. */
	CERTIFICATE_MISNAMED("The broker's certificate is for another host name."),

	/** The broker has sent the alert {@code no_application_protocol}. */
	ALPN_REFUSED("The broker accepts none of the protocol names (ALPN) that were offered."),

	/** The handshake has failed for any other reason. */
	TLS_FAILED("The TLS handshake failed, as when the port does not use TLS, or the broker wants another client "
			+ "certificate."),

	// WebSocket and MQTT

	/** The server has not upgraded the connection. */
	NO_WEBSOCKET("The server does not offer MQTT over WebSocket at this port and path."),

	/** The server has answered the upgrade with the HTTP status 401 or 403. */
	WEBSOCKET_FORBIDDEN("The server refused access to the WebSocket address."),

	/** A packet is malformed, or breaks the protocol. */
	NOT_MQTT("The server's answer is not valid MQTT, as when the port is meant for TLS, WebSocket or another "
			+ "protocol."),

	/** The CONNACK says "Unsupported Protocol Version". */
	OTHER_VERSION("The broker does not speak the version of MQTT that this connection needs."),

	/** The CONNACK says "Bad User Name or Password". */
	WRONG_PASSWORD("The broker refused the user name or password."),

	/** The CONNACK says "Not authorized", as Mosquitto's does for a wrong password. */
	NOT_AUTHORIZED("The broker refused the login: the user name or password is wrong, or this client is not allowed."),

	/** The CONNACK says "Client Identifier not valid". */
	IDENTIFIER_REFUSED("The broker refused the client identifier."),

	/** The CONNACK has any other error code. */
	REFUSED("The broker refused the connection (%s)."),

	// The end of a connection that was up

	/** The broker's DISCONNECT says "Session taken over". */
	TAKEN_OVER("Another client has connected to the broker with the same client identifier."),

	/** Several connections in a row were lost soon after their CONNACK. */
	SHORT_LIVED("Each connection ends soon after it is made, as when another client has the same client identifier, "
			+ "or the broker refuses a message."),

	/** The broker's DISCONNECT has any other reason code. */
	ENDED("The broker ended the connection (%s)."),

	/** A packet exceeds the session's Maximum Packet Size. */
	PACKET_TOO_LARGE("The broker sent a message that is too large for the application."),

	/** The keep alive has timed out. */
	SILENT("The broker has stopped answering."),

	/** The socket has ended without a DISCONNECT. */
	LOST("The connection to the broker was lost."),

	/** The session has ended the connection itself. */
	CLOSED("The application closed the connection.");

	/** The sentence, in which {@code %s} stands for the broker's reason code. */
	private final String sentence;

	ConnectionFailure(String sentence) {
		this.sentence = sentence;
	}

	/** Returns the sentence that a customer reads about a disconnection. */
	public static String describe(Disconnection reason) {
		return of(reason).sentence.replace("%s", ReasonCodes.describe(reason.reasonCode()));
	}

	/** Returns the sentence of a failure that has no reason code. */
	public String sentence() {
		return this.sentence;
	}

	/**
	 * Records in an exception that it stands for this failure, which its type would not
	 * tell. The exception keeps its type, message and cause, which operators see. Of
	 * several marks, the first counts.
	 */
	public <T extends Throwable> T mark(T exception) {
		exception.addSuppressed(new Mark(this));
		return exception;
	}

	/** Finds the reason for a disconnection. */
	public static ConnectionFailure of(Disconnection reason) {
		int code = reason.reasonCode();
		return switch (reason.kind()) {
			case STORE_FAILED, NO_CREDENTIALS -> INTERNAL;
			case UNREACHABLE -> ofSocket(reason.cause());
			case TLS_FAILED -> isOfApplication(reason.cause()) ? INTERNAL : ofTls(reason.cause());
			case REFUSED -> switch (code) {
				case ReasonCodes.BAD_USER_NAME_OR_PASSWORD -> WRONG_PASSWORD;
				case ReasonCodes.NOT_AUTHORIZED -> NOT_AUTHORIZED;
				case ReasonCodes.CLIENT_IDENTIFIER_NOT_VALID -> IDENTIFIER_REFUSED;
				case ReasonCodes.UNSUPPORTED_PROTOCOL_VERSION -> OTHER_VERSION;
				default -> REFUSED;
			};
			case SERVER_DISCONNECT -> (code == ReasonCodes.SESSION_TAKEN_OVER) ? TAKEN_OVER : ENDED;
			case PROTOCOL_ERROR -> (code == ReasonCodes.PACKET_TOO_LARGE) ? PACKET_TOO_LARGE : NOT_MQTT;
			case KEEP_ALIVE_TIMEOUT -> SILENT;
			case LOST -> LOST;
			case CLOSED -> CLOSED;
		};
	}

	private static ConnectionFailure ofSocket(@Nullable Throwable cause) {
		for (Throwable suppressed : (cause != null) ? cause.getSuppressed() : new Throwable[0]) {
			if (suppressed instanceof Mark mark) {
				return mark.failure;
			}
		}
		if (cause == null || cause instanceof TimeoutException || isCausedBy(cause, SocketTimeoutException.class)) {
			return NO_ANSWER;
		}
		if (isOfApplication(cause) || mentions(cause, "Too many open files")) {
			return INTERNAL;
		}
		if (isCausedBy(cause, UnknownHostException.class)) {
			return UNKNOWN_HOST;
		}
		// The JDK has no exception type for a network that cannot be reached.
		if (isCausedBy(cause, NoRouteToHostException.class) || mentions(cause, "Network is unreachable")) {
			return UNREACHABLE;
		}
		if (isCausedBy(cause, ConnectException.class)) {
			return PORT_REFUSED;
		}
		return (isCausedBy(cause, EOFException.class) || isCausedBy(cause, SocketException.class))
				? CLOSED_WITHOUT_ANSWER : UNREACHABLE;
	}

	/** Finds the reason why a TLS handshake has failed with an exception. */
	public static ConnectionFailure ofTls(@Nullable Throwable cause) {
		if (isCausedBy(cause, CertificateExpiredException.class)
				|| isCausedBy(cause, CertificateNotYetValidException.class)) {
			return CERTIFICATE_EXPIRED;
		}
		if (isCausedBy(cause, CertPathBuilderException.class) || isCausedBy(cause, CertPathValidatorException.class)) {
			return CERTIFICATE_UNTRUSTED;
		}
		if (isCausedBy(cause, CertificateException.class)) {
			return CERTIFICATE_MISNAMED;
		}
		return mentions(cause, "no_application_protocol") ? ALPN_REFUSED : TLS_FAILED;
	}

	/** Whether an exception comes from the application's code or files. */
	private static boolean isOfApplication(@Nullable Throwable cause) {
		return !(cause instanceof IOException) || cause instanceof FileNotFoundException
				|| cause instanceof FileSystemException;
	}

	/** Whether an exception or one of its causes has the given type. */
	public static boolean isCausedBy(@Nullable Throwable exception, Class<? extends Throwable> type) {
		return causes(exception).anyMatch(type::isInstance);
	}

	/** Whether the message of an exception or of one of its causes has the given text. */
	public static boolean mentions(@Nullable Throwable exception, String text) {
		return causes(exception).anyMatch((cause) -> String.valueOf(cause.getMessage()).contains(text));
	}

	private static Stream<Throwable> causes(@Nullable Throwable exception) {
		// The limit is needed because a chain of causes may be circular.
		return (exception != null) ? Stream.iterate(exception, Objects::nonNull, Throwable::getCause).limit(16)
				: Stream.empty();
	}

	private static final class Mark extends Exception {

		private static final long serialVersionUID = 1L;

		private final ConnectionFailure failure;

		Mark(ConnectionFailure failure) {
			super(failure.sentence, null, false, false);
			this.failure = failure;
		}

	}

}
