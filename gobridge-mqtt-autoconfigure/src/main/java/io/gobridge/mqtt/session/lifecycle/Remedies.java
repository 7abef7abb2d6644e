package io.gobridge.mqtt.session.lifecycle;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.session.ConnectionFailure;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

import static io.gobridge.mqtt.session.ConnectionFailure.isCausedBy;
import static io.gobridge.mqtt.session.ConnectionFailure.mentions;

/**
 * What the reader of a log can do when a connection has ended, with the keys of the
 * session.
 */
public final class Remedies {

	private static final String QUEUE_DOWN = "A RabbitMQ cluster cannot resume a session while the node "
			+ "with its classic queue is down: start that node. Sessions that RabbitMQ creates with "
			+ "mqtt.durable_queue_type = quorum survive the loss of a node";

	private Remedies() {
	}

	/**
	 * Returns the remedy.
	 * @param reason why the connection or the attempt ended
	 * @param settings of the session
	 * @param keys how to name its keys
	 * @param connected whether there had been a CONNACK
	 * @return a part of a sentence, or {@code null} if nothing is to be done
	 */
	public static @Nullable String of(Disconnection reason, SessionSettings settings, KeyPrefix keys,
			boolean connected) {
		if (reason.cause() instanceof InvalidSettingException setting) {
			return keys.spell(setting.remedy());
		}
		String prefix = keys.own();
		return switch (reason.kind()) {
			case REFUSED -> (reason.reasonCode() == ReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR)
					? "see the broker's log. " + QUEUE_DOWN
					: ofCode(reason.reasonCode(), prefix, "the CONNECT is larger than the broker accepts: shorten "
							+ prefix + "session.will.payload or the credentials");
			case SERVER_DISCONNECT -> ofCode(reason.reasonCode(), prefix,
					"a packet is larger than the broker accepts, or than a Maximum Packet Size set by a customizer: "
							+ "raise that limit or send smaller messages");
			case TLS_FAILED -> ofTls(reason.cause(), prefix);
			case UNREACHABLE -> ofSocket(reason.cause(), prefix, settings);
			case PROTOCOL_ERROR -> (reason.reasonCode() == ReasonCodes.PACKET_TOO_LARGE)
					? "raise the Maximum Packet Size if a customizer sets one, otherwise " + keys.common()
							+ "session.max-payload-size; what is still larger is cut and becomes a dead letter when it comes again"
					: connected ? null : "this may not be an MQTT port, or it may need TLS: check " + prefix
							+ "url (mqtts for TLS)";
			case LOST, KEEP_ALIVE_TIMEOUT, CLOSED, NO_CREDENTIALS, STORE_FAILED -> null;
		};
	}

	/**
	 * Returns what keeps the next session longer.
	 * @param settings of the session
	 * @param keys how to name its keys
	 * @param expired whether it was away for longer than the broker had granted
	 * @return a sentence, or nothing
	 */
	static String ofLostSession(SessionSettings settings, KeyPrefix keys, boolean expired) {
		String key = keys.own() + "session.expiry";
		if (expired) {
			return " It was away for longer than the broker had granted: set a longer " + key
					+ ", and raise the broker's limit for it.";
		}
		if (settings.addresses().size() > 1) {
			return " Check that all addresses share their sessions, as " + keys.own() + "cluster-id declares.";
		}
		// Artemis 2.55 counts milliseconds in 32 bits, unless the session never expires.
		long seconds = settings.expirySeconds();
		return (seconds > Integer.MAX_VALUE / 1000 && (int) seconds != -1)
				? " ActiveMQ Artemis ends sessions too early whose expiry is longer than 24 days: set " + key
						+ "=24d there."
				: "";
	}

	/**
	 * Returns the runbook with more details.
	 * @param reason why the connection or the attempt ended
	 * @return the runbook, or {@code null} if there is none
	 */
	static @Nullable Runbook runbook(Disconnection reason) {
		return switch (reason.kind()) {
			case TLS_FAILED -> Runbook.TLS;
			case NO_CREDENTIALS -> Runbook.REFUSED_CREDENTIALS;
			case UNREACHABLE, LOST, KEEP_ALIVE_TIMEOUT -> Runbook.BROKER_AWAY;
			case REFUSED, SERVER_DISCONNECT, PROTOCOL_ERROR -> switch (reason.reasonCode()) {
				case ReasonCodes.BAD_USER_NAME_OR_PASSWORD, ReasonCodes.NOT_AUTHORIZED, ReasonCodes.BANNED,
						ReasonCodes.BAD_AUTHENTICATION_METHOD ->
					Runbook.REFUSED_CREDENTIALS;
				case ReasonCodes.SESSION_TAKEN_OVER -> Runbook.TAKEOVER;
				case ReasonCodes.QUOTA_EXCEEDED -> Runbook.QUOTA;
				case ReasonCodes.RECEIVE_MAXIMUM_EXCEEDED -> Runbook.RECEIVE_MAXIMUM_EXCEEDED;
				case ReasonCodes.PACKET_TOO_LARGE -> Runbook.POISON;
				default -> null;
			};
			// The store's message names its own runbook.
			case STORE_FAILED, CLOSED -> null;
		};
	}

	private static @Nullable String ofCode(int reasonCode, String prefix, String tooLarge) {
		return switch (reasonCode) {
			case ReasonCodes.CLIENT_IDENTIFIER_NOT_VALID ->
				"set " + prefix + "client-id to one that the broker accepts";
			case ReasonCodes.BAD_USER_NAME_OR_PASSWORD -> "check " + credentials(prefix);
			case ReasonCodes.NOT_AUTHORIZED, ReasonCodes.BANNED ->
				"check what the broker allows " + prefix + "client-id, and " + credentials(prefix);
			case ReasonCodes.BAD_AUTHENTICATION_METHOD ->
				"add an MqttAuthenticator for the method that the broker wants, or use a listener that accepts user "
						+ "name and password, or client certificates";
			case ReasonCodes.TOPIC_NAME_INVALID, ReasonCodes.PAYLOAD_FORMAT_INVALID, ReasonCodes.RETAIN_NOT_SUPPORTED,
					ReasonCodes.QOS_NOT_SUPPORTED ->
				"check the last will under " + prefix + "session.will";
			case ReasonCodes.QUOTA_EXCEEDED -> "raise the limit at the broker, or free up what others use";
			case ReasonCodes.PACKET_TOO_LARGE -> tooLarge;
			default -> null;
		};
	}

	private static String credentials(String prefix) {
		return prefix + "username and " + prefix + "password, or what the MqttCredentialsProvider returns";
	}

	private static String ofTls(@Nullable Throwable cause, String prefix) {
		return switch (ConnectionFailure.ofTls(cause)) {
			case CERTIFICATE_UNTRUSTED, CERTIFICATE_EXPIRED -> "the certificate of the broker is not trusted: set "
					+ prefix + "ssl.bundle to an SSL bundle with its certificate authority";
			case CERTIFICATE_MISNAMED ->
				"the certificate of the broker is not for this host: use a name that it has in " + prefix
						+ "url, or set " + prefix + "ssl.verify-hostname=false";
			case ALPN_REFUSED -> "the broker accepts none of the offered protocol names: check " + prefix + "ssl.alpn";
			default ->
				"this may not be a TLS port (check " + prefix + "url), or the broker wants a client certificate (set "
						+ prefix + "ssl.bundle to an SSL bundle with one)";
		};
	}

	private static @Nullable String ofSocket(@Nullable Throwable cause, String prefix, SessionSettings settings) {
		if (isCausedBy(cause, UnknownHostException.class)) {
			return "check the host name in " + prefix + "url";
		}
		if (mentions(cause, "Too many open files")) {
			return "this process has no file descriptors left: raise its limit (ulimit -n), or find out what keeps "
					+ "them open";
		}
		if (isCausedBy(cause, ConnectException.class)) {
			return "check that the broker is running, and " + prefix + "url";
		}
		if (isCausedBy(cause, EOFException.class) || isCausedBy(cause, SocketException.class)) {
			ProtocolVersion other = (settings.protocol() == SessionProtocol.MQTT_3_1_1) ? ProtocolVersion.MQTT_5
					: ProtocolVersion.MQTT_3_1_1;
			return "the port may need TLS (mqtts in " + prefix + "url), or the broker speaks only " + other + " (set "
					+ prefix + "session.protocol=" + other.number() + "), or it refuses credentials without an answer";
		}
		if (cause == null || isCausedBy(cause, SocketTimeoutException.class)) {
			return "check " + prefix + "url and the firewalls on the way, or raise " + prefix
					+ "session.connect-timeout" + ((settings.addresses().size() > 1) ? ". " + QUEUE_DOWN : "");
		}
		return null;
	}

}
