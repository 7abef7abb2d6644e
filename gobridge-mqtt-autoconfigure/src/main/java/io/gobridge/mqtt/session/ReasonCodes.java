package io.gobridge.mqtt.session;

import java.util.List;
import java.util.Locale;

/**
 * The reason codes of MQTT 5 (section 2.4), by name. If a number has several names, the
 * one here is that of an answer to a publish or a subscription.
 */
public final class ReasonCodes {

	/** Accepted. Also normal disconnection, and QoS 0 granted. */
	public static final int SUCCESS = 0x00;

	/** The publish was accepted, but nobody is subscribed to its topic. */
	public static final int NO_MATCHING_SUBSCRIBERS = 0x10;

	/** There was nothing to unsubscribe. */
	public static final int NO_SUBSCRIPTION_EXISTED = 0x11;

	/** From here on a code is an error. */
	public static final int UNSPECIFIED_ERROR = 0x80;

	/** A packet could not be read. */
	public static final int MALFORMED_PACKET = 0x81;

	/** A packet was read, but must not come at this point or with this content. */
	public static final int PROTOCOL_ERROR = 0x82;

	/** The packet was valid, but the broker does not accept it. */
	public static final int IMPLEMENTATION_SPECIFIC_ERROR = 0x83;

	/** The broker does not speak MQTT 5. */
	public static final int UNSUPPORTED_PROTOCOL_VERSION = 0x84;

	/** The broker does not allow this client identifier. */
	public static final int CLIENT_IDENTIFIER_NOT_VALID = 0x85;

	/** The broker does not accept the user name or the password. */
	public static final int BAD_USER_NAME_OR_PASSWORD = 0x86;

	/** The client has no right to do this. */
	public static final int NOT_AUTHORIZED = 0x87;

	/** The broker is not available at the moment. */
	public static final int SERVER_UNAVAILABLE = 0x88;

	/** This client was banned by an administrator. */
	public static final int BANNED = 0x8A;

	/** The broker does not know the authentication method, or it has changed. */
	public static final int BAD_AUTHENTICATION_METHOD = 0x8C;

	/** Another connection uses the same client identifier. */
	public static final int SESSION_TAKEN_OVER = 0x8E;

	/** The topic name is well formed, but the broker does not accept it. */
	public static final int TOPIC_NAME_INVALID = 0x90;

	/** The packet identifier belongs to an exchange that has not ended. */
	public static final int PACKET_IDENTIFIER_IN_USE = 0x91;

	/**
	 * There is no exchange with this packet identifier, for example after a lost session.
	 */
	public static final int PACKET_IDENTIFIER_NOT_FOUND = 0x92;

	/** More QoS 1 and QoS 2 publishes were sent than may be unacknowledged. */
	public static final int RECEIVE_MAXIMUM_EXCEEDED = 0x93;

	/** The topic alias is 0, unknown, or greater than the receiver allows. */
	public static final int TOPIC_ALIAS_INVALID = 0x94;

	/** The packet exceeds the Maximum Packet Size of the receiver. */
	public static final int PACKET_TOO_LARGE = 0x95;

	/** A limit set by the broker or its administrator is reached. */
	public static final int QUOTA_EXCEEDED = 0x97;

	/** The payload is not the UTF-8 text that it was declared to be. */
	public static final int PAYLOAD_FORMAT_INVALID = 0x99;

	/** The broker does not retain messages. */
	public static final int RETAIN_NOT_SUPPORTED = 0x9A;

	/** The QoS is higher than the broker supports. */
	public static final int QOS_NOT_SUPPORTED = 0x9B;

	/** The client is to use another server for now. */
	public static final int USE_ANOTHER_SERVER = 0x9C;

	/** The client is to use another server from now on. */
	public static final int SERVER_MOVED = 0x9D;

	/** The broker has no shared subscriptions. */
	public static final int SHARED_SUBSCRIPTIONS_NOT_SUPPORTED = 0x9E;

	/** The broker does not accept filters with wildcards. */
	public static final int WILDCARD_SUBSCRIPTIONS_NOT_SUPPORTED = 0xA2;

	/** The codes with which a broker refuses a CONNECT (MQTT 5, section 3.2.2.2). */
	public static final List<Integer> OF_REFUSED_CONNECTS = List.of(UNSPECIFIED_ERROR, MALFORMED_PACKET, PROTOCOL_ERROR,
			IMPLEMENTATION_SPECIFIC_ERROR, UNSUPPORTED_PROTOCOL_VERSION, CLIENT_IDENTIFIER_NOT_VALID,
			BAD_USER_NAME_OR_PASSWORD, NOT_AUTHORIZED, SERVER_UNAVAILABLE, 0x89, BANNED, BAD_AUTHENTICATION_METHOD,
			TOPIC_NAME_INVALID, PACKET_TOO_LARGE, QUOTA_EXCEEDED, PAYLOAD_FORMAT_INVALID, RETAIN_NOT_SUPPORTED,
			QOS_NOT_SUPPORTED, USE_ANOTHER_SERVER, SERVER_MOVED, 0x9F);

	private ReasonCodes() {
	}

	/**
	 * Whether a code says that something failed.
	 * @param reasonCode the reason code
	 * @return whether it is 0x80 or above
	 */
	public static boolean isError(int reasonCode) {
		return reasonCode >= UNSPECIFIED_ERROR;
	}

	/**
	 * Whether a code of an UNSUBACK says that the filter is gone, or was never there.
	 * @param reasonCode the reason code
	 * @return whether the broker does not have it
	 */
	public static boolean isUnsubscribed(int reasonCode) {
		return reasonCode == SUCCESS || reasonCode == NO_SUBSCRIPTION_EXISTED;
	}

	/**
	 * A code as text: its number and name.
	 * @param reasonCode the reason code
	 * @return for example {@code 0x87 Not authorized}
	 */
	public static String describe(int reasonCode) {
		return String.format(Locale.ROOT, "0x%02X %s", reasonCode, name(reasonCode));
	}

	private static String name(int reasonCode) {
		return switch (reasonCode) {
			case SUCCESS -> "Success";
			case 0x01 -> "Granted QoS 1";
			case 0x02 -> "Granted QoS 2";
			case 0x04 -> "Disconnect with Will Message";
			case NO_MATCHING_SUBSCRIBERS -> "No matching subscribers";
			case NO_SUBSCRIPTION_EXISTED -> "No subscription existed";
			case UNSPECIFIED_ERROR -> "Unspecified error";
			case MALFORMED_PACKET -> "Malformed Packet";
			case PROTOCOL_ERROR -> "Protocol Error";
			case IMPLEMENTATION_SPECIFIC_ERROR -> "Implementation specific error";
			case UNSUPPORTED_PROTOCOL_VERSION -> "Unsupported Protocol Version";
			case CLIENT_IDENTIFIER_NOT_VALID -> "Client Identifier not valid";
			case BAD_USER_NAME_OR_PASSWORD -> "Bad User Name or Password";
			case NOT_AUTHORIZED -> "Not authorized";
			case SERVER_UNAVAILABLE -> "Server unavailable";
			case 0x89 -> "Server busy";
			case BANNED -> "Banned";
			case 0x8B -> "Server shutting down";
			case BAD_AUTHENTICATION_METHOD -> "Bad authentication method";
			case 0x8D -> "Keep Alive timeout";
			case SESSION_TAKEN_OVER -> "Session taken over";
			case 0x8F -> "Topic Filter invalid";
			case TOPIC_NAME_INVALID -> "Topic Name invalid";
			case PACKET_IDENTIFIER_IN_USE -> "Packet Identifier in use";
			case PACKET_IDENTIFIER_NOT_FOUND -> "Packet Identifier not found";
			case RECEIVE_MAXIMUM_EXCEEDED -> "Receive Maximum exceeded";
			case TOPIC_ALIAS_INVALID -> "Topic Alias invalid";
			case PACKET_TOO_LARGE -> "Packet too large";
			case 0x96 -> "Message rate too high";
			case QUOTA_EXCEEDED -> "Quota exceeded";
			case 0x98 -> "Administrative action";
			case PAYLOAD_FORMAT_INVALID -> "Payload format invalid";
			case RETAIN_NOT_SUPPORTED -> "Retain not supported";
			case QOS_NOT_SUPPORTED -> "QoS not supported";
			case USE_ANOTHER_SERVER -> "Use another server";
			case SERVER_MOVED -> "Server moved";
			case SHARED_SUBSCRIPTIONS_NOT_SUPPORTED -> "Shared Subscriptions not supported";
			case 0x9F -> "Connection rate exceeded";
			case 0xA0 -> "Maximum connect time";
			case 0xA1 -> "Subscription Identifiers not supported";
			case WILDCARD_SUBSCRIPTIONS_NOT_SUPPORTED -> "Wildcard Subscriptions not supported";
			default -> "unknown reason code";
		};
	}

}
