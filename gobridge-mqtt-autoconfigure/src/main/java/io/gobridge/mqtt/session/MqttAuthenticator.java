package io.gobridge.mqtt.session;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * Enhanced authentication (MQTT 5, section 4.12): broker and client exchange AUTH packets
 * until each has proved to the other who it is. This is where a mechanism is plugged in,
 * such as SCRAM or Kerberos; none is included.
 * <p>
 * A bean of this type belongs to the session named by its {@code @Qualifier} or its bean
 * name ({@code plantMqttAuthenticator}), else to the session {@code default}, or the only
 * one.
 * <p>
 * Everything here is called by the thread that also asks for credentials, one call at a
 * time, and may block within {@code session.connect-timeout}. An exception ends the
 * connection, and the session dials again after its back-off; the log shows the type of
 * the exception and never its message.
 */
public interface MqttAuthenticator {

	/**
	 * The name of the mechanism, as the broker knows it: the Authentication Method.
	 * @return the name, always the same
	 */
	String method();

	/**
	 * Begins an exchange: one for each CONNECT, and one whenever a connection that is up
	 * re-authenticates.
	 * @return the exchange, which is not used again
	 * @throws Exception if it cannot be begun now
	 */
	Exchange begin() throws Exception;

	/**
	 * Whether this bean also applies to a session of a topology provider. That session's
	 * broker may be anybody's, and could read its secrets.
	 * @param session the name of the provided session
	 * @return {@code false} by default
	 */
	default boolean appliesToProvidedSession(String session) {
		return false;
	}

	/**
	 * One exchange, from the side of the client.
	 */
	interface Exchange {

		/**
		 * What is sent first, in the CONNECT or in the AUTH packet that begins a
		 * re-authentication.
		 * @return the Authentication Data, or {@code null} for none
		 * @throws Exception to give up
		 */
		default byte @Nullable [] initial() throws Exception {
			return null;
		}

		/**
		 * Answers the broker, which wants to continue (reason code 0x18).
		 * @param challenge its Authentication Data, empty if it sent none
		 * @return the Authentication Data of the answer, or {@code null} for none
		 * @throws Exception to give up
		 */
		byte @Nullable [] respond(byte[] challenge) throws Exception;

		/**
		 * The broker has accepted. Nothing else of the connection is used before this has
		 * returned, so a mechanism in which the broker proves itself checks that here.
		 * @param last its last Authentication Data, empty if it sent none
		 * @return how long this is valid: after that a new exchange begins on the same
		 * connection; {@code null} for as long as the connection lasts
		 * @throws Exception to refuse the broker
		 */
		default @Nullable Duration accepted(byte[] last) throws Exception {
			return null;
		}

	}

}
