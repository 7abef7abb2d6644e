package io.gobridge.mqtt.actuate;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * The response body of an operation that has done nothing, because it must run on the
 * session's leader. {@link LeaderForwarding} replaces this body by the leader's answer.
 * If the request is not forwarded, the client gets this body in a 503.
 */
final class Referral extends AbstractMap<String, String> {

	final String session;

	private Referral(String session) {
		this.session = session;
	}

	static WebEndpointResponse<Object> to(String session) {
		return new WebEndpointResponse<>(new Referral(session), WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE);
	}

	@Override
	public Set<Entry<String, String>> entrySet() {
		return Map
			.of("message",
					"Nothing was done, since this replica does not lead session '" + this.session
							+ "'. Ask the leader, or try again after the takeover",
					LeaderAnswer.OUTCOME, LeaderAnswer.NOT_RUN)
			.entrySet();
	}

}
