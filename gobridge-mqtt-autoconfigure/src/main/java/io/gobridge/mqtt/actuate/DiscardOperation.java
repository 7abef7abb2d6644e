package io.gobridge.mqtt.actuate;

import java.util.Map;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Discards a route's backlog, or a part of it, in two requests. The first request only
 * counts the messages and returns a token. The second request sends the token, and
 * discards the counted messages but none that arrived later. With a topic filter, it also
 * removes the matching handled messages that the inbox keeps for replays, unless the
 * request spares them.
 */
record DiscardOperation(BacklogTarget target) {

	WebEndpointResponse<Object> run(BacklogSelection selected, @Nullable Boolean handled, @Nullable String confirm) {
		if (Boolean.TRUE.equals(handled) && selected.topicFilter() == null) {
			return Responses.badRequest("Field 'handled' needs a 'topicFilter'. To erase all topics, give \"#\"");
		}
		BacklogSelection selection = Boolean.FALSE.equals(handled) ? selected.sparingHandled() : selected;
		BacklogControl control = this.target.control();
		BacklogCount confirmed = (confirm != null) ? control.tokens().redeem(confirm, selection) : null;
		if (confirmed == null) {
			return count(selection, confirm != null);
		}
		BacklogTarget.awaitStored(control.discard(confirmed));
		Map<String, @Nullable Object> body = this.target.describe();
		body.put("count", confirmed.messages());
		body.put("discard", "REQUESTED");
		return new WebEndpointResponse<>(body, Responses.ACCEPTED);
	}

	private WebEndpointResponse<Object> count(BacklogSelection selection, boolean refused) {
		BacklogCursor cursor = new BacklogCursor(selection, 0);
		BacklogCount count = BacklogTarget.await(this.target.control().scanner().count(cursor), cursor::position);
		String handled = (count.handled() > 0)
				? ", including " + count.handled() + " handled ones, which no route can replay afterwards" : "";
		Map<String, @Nullable Object> body = this.target.offer(count, refused,
				"This discards " + count.messages() + " messages for good" + handled);
		body.put("handled", count.handled());
		return new WebEndpointResponse<>(body, WebEndpointResponse.STATUS_BAD_REQUEST);
	}

}
