package io.gobridge.mqtt.router.support;

import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.session.InvalidSettingException;

/**
 * The range of a session's route windows. A route window is the number of messages that a
 * route may have from the inbox and not settled. Internal.
 *
 * @param least the window of a route that handles few messages at a time
 * @param most the limit for any route. {@link InboundMemory#routeWindows()} limits the
 * bytes
 */
public record RouteWindow(int least, int most) {

	private static final int MAX = 65535;

	public RouteWindow {
		if (least < 1 || most > MAX) {
			throw new InvalidSettingException("inbox.route-window", "is " + least,
					"Set it to a number between 1 and " + MAX + ".");
		}
	}

	public static RouteWindow fixed(int messages) {
		return new RouteWindow(messages, messages);
	}

	public static RouteWindow atLeast(int messages) {
		return new RouteWindow(messages, MAX);
	}

	/** Lets each lane collect its next batch or transaction while it handles one. */
	public int of(MqttRouteDefinition route, int lanes) {
		MqttBatch batch = route.batch();
		long together = (batch != null) ? batch.size() : route.transactionSize();
		return Math.clamp(2 * together * lanes, this.least, this.most);
	}

}
