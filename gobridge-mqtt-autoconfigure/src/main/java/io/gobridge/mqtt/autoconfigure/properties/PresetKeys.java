package io.gobridge.mqtt.autoconfigure.properties;

import java.util.Objects;

import io.gobridge.mqtt.engine.OnLocked;
import io.gobridge.mqtt.session.SessionMode;

/**
 * The effective values of the session properties for which a {@link Preset} has defaults:
 * the user's value if set, otherwise the preset's.
 *
 * @param inbox {@code inbox.enabled}
 * @param minQos {@code inbox.min-qos}
 * @param isolateFailures {@code route.isolate-failures}
 * @param onLocked {@code store.on-locked}
 * @param httpOutages {@code route.http-outages}
 */
public record PresetKeys(boolean inbox, int minQos, boolean isolateFailures, OnLocked onLocked, boolean httpOutages) {

	public static PresetKeys of(ConnectionProperties session) {
		return of(session, session.getSession().getMode());
	}

	/** The same for the mode that the session has after its customizers. */
	public static PresetKeys of(ConnectionProperties session, SessionMode mode) {
		RouteProperties route = session.getRoute();
		boolean resilient = session.presetFor(mode) != Preset.NONE;
		boolean inbox = isExclusive(session) || session.getInbox().enabledOr(resilient);
		boolean resilientInbox = resilient && inbox;
		return new PresetKeys(inbox, Objects.requireNonNullElse(session.getInbox().getMinQos(), resilientInbox ? 0 : 1),
				Objects.requireNonNullElse(route.getIsolateFailures(), resilientInbox),
				Objects.requireNonNullElse(session.getStore().getOnLocked(), resilient ? OnLocked.WAIT : OnLocked.FAIL),
				Objects.requireNonNullElse(route.getHttpOutages(), resilient));
	}

	/** Whether the properties switch off an inbox that the session has all the same. */
	public static boolean ignoresSwitchedOffInbox(ConnectionProperties session) {
		return isExclusive(session) && !session.getInbox().enabledOr(session.getPreset() != Preset.NONE);
	}

	/** Whether {@code inbox.enabled} is set. */
	public static boolean setsInbox(ConnectionProperties session) {
		return session.getInbox().enabledIsSet();
	}

	private static boolean isExclusive(ConnectionProperties session) {
		return session.getSession().getMode() == SessionMode.EXCLUSIVE;
	}

	/**
	 * Whether a session sets neither {@code preset} nor {@code inbox.enabled}.
	 */
	public static boolean leavesInboxToDefault(ConnectionProperties session) {
		return !session.presetIsSet() && !session.getInbox().enabledIsSet();
	}

}
