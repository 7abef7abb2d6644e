package io.gobridge.mqtt.autoconfigure.stores;

import java.util.Map;

/**
 * Lets PostgreSQL's driver wait two minutes for the answer to a cancel request. By
 * default, the driver abandons the request after ten seconds, and an abandoned cancel
 * request can make PgBouncer 1.18 exit.
 */
final class CancelTimeout {

	private static final String KEY = "cancelSignalTimeout";

	private CancelTimeout() {
	}

	/** Adds the timeout to a PostgreSQL URL, unless the user has set one. */
	static String addTo(String url, Map<?, ?> driverProperties) {
		if (!url.startsWith("jdbc:postgresql:") || url.contains(KEY + "=") || driverProperties.containsKey(KEY)) {
			return url;
		}
		return url + (url.contains("?") ? "&" : "?") + KEY + "=120";
	}

}
