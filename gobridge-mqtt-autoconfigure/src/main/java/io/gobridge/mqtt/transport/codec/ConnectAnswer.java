package io.gobridge.mqtt.transport.codec;

import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * A CONNACK packet (MQTT 5, section 3.2), of success or of refusal.
 *
 * @param reasonCode the reason code, 0 for success
 * @param ack what else the broker said
 * @param serverReference the server to use instead, or {@code null}
 * @param authenticationData the last word of enhanced authentication, empty for none
 */
public record ConnectAnswer(int reasonCode, ConnAck ack, @Nullable String serverReference, byte[] authenticationData) {

	private static final byte[] NO_DATA = {};

	private static final long ALLOWED = PropertyCursor.setOf(PropertyCursor.SESSION_EXPIRY_INTERVAL,
			PropertyCursor.ASSIGNED_CLIENT_IDENTIFIER, PropertyCursor.SERVER_KEEP_ALIVE,
			PropertyCursor.RESPONSE_INFORMATION, PropertyCursor.SERVER_REFERENCE, PropertyCursor.REASON_STRING,
			PropertyCursor.RECEIVE_MAXIMUM, PropertyCursor.TOPIC_ALIAS_MAXIMUM, PropertyCursor.MAXIMUM_QOS,
			PropertyCursor.RETAIN_AVAILABLE, PropertyCursor.USER_PROPERTY, PropertyCursor.MAXIMUM_PACKET_SIZE,
			PropertyCursor.WILDCARD_SUBSCRIPTION_AVAILABLE, PropertyCursor.SUBSCRIPTION_IDENTIFIER_AVAILABLE,
			PropertyCursor.SHARED_SUBSCRIPTION_AVAILABLE, PropertyCursor.AUTHENTICATION_METHOD,
			PropertyCursor.AUTHENTICATION_DATA);

	/**
	 * The MQTT 5 equivalents of the return codes 1 to 5 of MQTT 3.1.1 (section 3.2.2.3).
	 */
	private static final int[] OLD_CODES = { ReasonCodes.UNSUPPORTED_PROTOCOL_VERSION,
			ReasonCodes.CLIENT_IDENTIFIER_NOT_VALID, ReasonCodes.SERVER_UNAVAILABLE,
			ReasonCodes.BAD_USER_NAME_OR_PASSWORD, ReasonCodes.NOT_AUTHORIZED };

	/**
	 * How many messages we have on their way to a broker that cannot say how many it
	 * takes: Mosquitto drops what is above its own bound of 20, and confirms it.
	 */
	private static final int UNTOLD_WINDOW = 20;

	/** The Session Expiry Interval of a session that does not expire. */
	private static final long NEVER = 0xFFFF_FFFFL;

	ConnectAnswer(int reasonCode, ConnAck ack, @Nullable String serverReference) {
		this(reasonCode, ack, serverReference, NO_DATA);
	}

	/**
	 * Whether the connection is up.
	 * @return whether the broker accepted it
	 */
	public boolean accepted() {
		return this.reasonCode == ReasonCodes.SUCCESS;
	}

	/**
	 * Decodes a packet of MQTT 3.1.1, or a refusal in the format of MQTT 5.
	 * @param buffer the bytes
	 * @param start the index of the first byte of the body
	 * @param end the index after the packet
	 * @return the answer
	 * @throws MalformedPacketException if the packet has no return code
	 */
	public static ConnectAnswer decodePlain(byte[] buffer, int start, int end) throws MalformedPacketException {
		int returnCode = returnCode(buffer, start, end);
		int reasonCode = returnCode;
		if (returnCode != ReasonCodes.SUCCESS && !ReasonCodes.isError(returnCode)) {
			reasonCode = (returnCode <= OLD_CODES.length) ? OLD_CODES[returnCode - 1] : ReasonCodes.UNSPECIFIED_ERROR;
		}
		ConnAck ack = new ConnAck(ProtocolVersion.MQTT_3_1_1, (buffer[start] & 1) == 1, UNTOLD_WINDOW, 2, true, null, 0,
				true, false, true, null, NEVER, null, null, null);
		return new ConnectAnswer(reasonCode, ack, null);
	}

	private static int returnCode(byte[] buffer, int start, int end) throws MalformedPacketException {
		if (end - start < 2) {
			throw MalformedPacketException.malformed("CONNACK with a body of " + (end - start) + " bytes");
		}
		return buffer[start + 1] & 0xFF;
	}

	/**
	 * Decodes a packet.
	 * @param buffer the bytes
	 * @param start the index of the first byte of the body
	 * @param end the index after the packet
	 * @param askedMethod the Authentication Method of our CONNECT, or {@code null}: a
	 * server must not come up with one of its own (section 4.12), but some send an empty
	 * one
	 * @param breaches what the broker has broken before: a property that is wrong in
	 * every CONNACK is ignored from the second one on
	 * @return the answer
	 * @throws MalformedPacketException if the packet must not come
	 */
	public static ConnectAnswer decode(byte[] buffer, int start, int end, @Nullable String askedMethod,
			Breaches breaches) throws MalformedPacketException {
		int reasonCode = returnCode(buffer, start, end);
		int flags = buffer[start] & 0xFF;
		if (flags > 1) {
			breaches.passOver(MalformedPacketException.malformed("CONNACK with the acknowledge flags " + flags));
		}
		boolean sessionPresent = (flags & 1) == 1;
		if (!sessionPresent && reasonCode >= 1 && reasonCode <= OLD_CODES.length) {
			// A server that only speaks MQTT 3.1.1 refuses in its own format, or in ours
			// with a code of its own.
			return new ConnectAnswer(OLD_CODES[reasonCode - 1], new Fields().toConnAck(false), null);
		}
		if (end - start == 2 && reasonCode == ReasonCodes.SUCCESS) {
			// Some accept whatever comes, and continue in the format of MQTT 3.1.1.
			return new ConnectAnswer(ReasonCodes.UNSUPPORTED_PROTOCOL_VERSION, new Fields().toConnAck(false), null);
		}
		if (reasonCode != ReasonCodes.SUCCESS && !ReasonCodes.isError(reasonCode)) {
			throw MalformedPacketException.malformed("CONNACK with the reason code " + reasonCode);
		}
		if (sessionPresent && reasonCode != ReasonCodes.SUCCESS) {
			breaches.passOver(MalformedPacketException.protocolError("CONNACK with Session Present and an error code"));
		}
		PropertyCursor cursor = new PropertyCursor();
		try {
			cursor.openLast(buffer, start + 2, end, ALLOWED);
		}
		catch (MalformedPacketException ex) {
			breaches.passOver(ex);
		}
		Fields fields = new Fields();
		while (next(cursor, breaches)) {
			fields.take(cursor);
		}
		checkMethod(fields.authenticationMethod, askedMethod);
		return new ConnectAnswer(reasonCode, fields.toConnAck(sessionPresent), fields.serverReference,
				fields.authenticationData);
	}

	/**
	 * Goes to the next valid property.
	 */
	private static boolean next(PropertyCursor cursor, Breaches breaches) throws MalformedPacketException {
		while (true) {
			try {
				if (!cursor.advance()) {
					return false;
				}
			}
			catch (MalformedPacketException ex) {
				// There is no telling where the next one begins.
				breaches.passOver(ex);
				return false;
			}
			try {
				cursor.check();
				return true;
			}
			catch (MalformedPacketException ex) {
				breaches.passOver(ex);
			}
		}
	}

	private static void checkMethod(@Nullable String method, @Nullable String asked) throws MalformedPacketException {
		if (method != null && !method.isEmpty() && !method.equals(asked)) {
			throw MalformedPacketException
				.protocolError("CONNACK with the Authentication Method " + TopicNames.printable(method)
						+ ", which our CONNECT did not ask for: use a listener of the broker "
						+ "without enhanced authentication, or add an MqttAuthenticator");
		}
	}

	/**
	 * What was found so far, with the defaults of the specification.
	 */
	private static final class Fields {

		private int receiveMaximum = 65_535;

		private int maximumQos = 2;

		private boolean retainAvailable = true;

		private @Nullable Long maximumPacketSize;

		private int topicAliasMaximum;

		private boolean wildcardSubscriptionAvailable = true;

		private boolean subscriptionIdentifiersAvailable = true;

		private boolean sharedSubscriptionAvailable = true;

		private @Nullable Integer serverKeepAlive;

		private @Nullable Long sessionExpiry;

		private @Nullable String assignedClientId;

		private @Nullable String reasonString;

		private @Nullable String serverReference;

		private @Nullable String authenticationMethod;

		private byte[] authenticationData = NO_DATA;

		private @Nullable String responseInformation;

		void take(PropertyCursor cursor) throws MalformedPacketException {
			switch (cursor.identifier()) {
				case PropertyCursor.RECEIVE_MAXIMUM -> this.receiveMaximum = (int) cursor.number();
				case PropertyCursor.MAXIMUM_QOS -> this.maximumQos = (int) Math.min(cursor.number(), 2);
				case PropertyCursor.RETAIN_AVAILABLE -> this.retainAvailable = cursor.number() == 1;
				case PropertyCursor.MAXIMUM_PACKET_SIZE -> this.maximumPacketSize = cursor.number();
				case PropertyCursor.TOPIC_ALIAS_MAXIMUM -> this.topicAliasMaximum = (int) cursor.number();
				case PropertyCursor.WILDCARD_SUBSCRIPTION_AVAILABLE ->
					this.wildcardSubscriptionAvailable = cursor.number() == 1;
				case PropertyCursor.SUBSCRIPTION_IDENTIFIER_AVAILABLE ->
					this.subscriptionIdentifiersAvailable = cursor.number() == 1;
				case PropertyCursor.SHARED_SUBSCRIPTION_AVAILABLE ->
					this.sharedSubscriptionAvailable = cursor.number() == 1;
				case PropertyCursor.SERVER_KEEP_ALIVE -> this.serverKeepAlive = (int) cursor.number();
				case PropertyCursor.SESSION_EXPIRY_INTERVAL -> this.sessionExpiry = cursor.number();
				case PropertyCursor.ASSIGNED_CLIENT_IDENTIFIER -> this.assignedClientId = cursor.text();
				case PropertyCursor.REASON_STRING -> this.reasonString = cursor.text();
				case PropertyCursor.SERVER_REFERENCE -> this.serverReference = cursor.text();
				case PropertyCursor.AUTHENTICATION_METHOD -> this.authenticationMethod = cursor.text();
				case PropertyCursor.AUTHENTICATION_DATA -> this.authenticationData = cursor.binary();
				case PropertyCursor.RESPONSE_INFORMATION -> this.responseInformation = cursor.text();
				default -> {
					// User properties have no use here.
				}
			}
		}

		ConnAck toConnAck(boolean sessionPresent) {
			return new ConnAck(ProtocolVersion.MQTT_5, sessionPresent, this.receiveMaximum, this.maximumQos,
					this.retainAvailable, this.maximumPacketSize, this.topicAliasMaximum,
					this.wildcardSubscriptionAvailable, this.subscriptionIdentifiersAvailable,
					this.sharedSubscriptionAvailable, this.serverKeepAlive, this.sessionExpiry, this.assignedClientId,
					this.reasonString, this.responseInformation);
		}

	}

}
