package io.gobridge.mqtt.session.event;

/**
 * A session stands by: it has no connection, since another instance of the application
 * may use it. Published after the start, and whenever leadership ends.
 */
public class MqttSessionStandbyEvent extends MqttSessionEvent {

	/**
	 * Creates the event.
	 * @param source the session
	 * @param session the name of the session
	 */
	public MqttSessionStandbyEvent(Object source, String session) {
		super(source, session);
	}

}
