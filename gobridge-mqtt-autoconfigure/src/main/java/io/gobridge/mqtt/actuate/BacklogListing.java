package io.gobridge.mqtt.actuate;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogPage;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.support.RouteActivity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.json.JsonWriter;

/**
 * Lists or exports a route's backlog, the messages that wait for it in the inbox, for one
 * endpoint request.
 *
 * @param sanitized whether the application has {@code SanitizingFunction} beans
 */
record BacklogListing(BacklogTarget target, MessageDescriber describer, boolean sanitized, ValueAccess access,
		SecurityContext security) {

	private static final Logger logger = LoggerFactory.getLogger(BacklogListing.class);

	private static final String SANITIZER_REMEDY = "A SanitizingFunction bean changes values of these messages; "
			+ "select others, or let it pass their values";

	WebEndpointResponse<Object> run(BacklogSelection selection, @Nullable String after, @Nullable Integer limit,
			@Nullable String format, @Nullable String values) {
		int size = Pages.size(limit);
		long last = (after != null) ? Pages.messageId(after) : 0;
		if (format != null && !"lines".equals(format)) {
			return Responses.badRequest("Field 'format' may be 'lines', or left out");
		}
		if (values != null && (format == null || !"required".equals(values))) {
			return Responses.badRequest("Field 'values' may be 'required' with format=lines, or left out");
		}
		boolean shown = this.access.isShown(this.security);

		BacklogCursor cursor = new BacklogCursor(selection, last);
		if (format != null) {
			return export(cursor, shown, values != null);
		}
		return list(cursor, size, shown);
	}

	private WebEndpointResponse<Object> list(BacklogCursor cursor, int limit, boolean shown) {
		BacklogPage page = read(cursor, limit);
		Map<Long, Instant> running = running();
		List<BacklogPage.Message> messages = page.messages();
		Map<String, @Nullable Object> described = this.target.describe();
		described.put("missing", this.target.isStranded());
		// Only the activity knows of a shared transaction that is still open.
		RouteActivity activity = this.target.parts()
			.router()
			.watch()
			.activities()
			.getOrDefault(this.target.route(), RouteActivity.IDLE);
		described.put("running", Math.max(running.size(), activity.active()));
		described.put("messages", messages.stream().map((message) -> describe(message, running, shown)).toList());
		described.put("next", page.more() ? Long.toString(messages.get(messages.size() - 1).sequence()) : null);
		described.put("values", this.access.describe(this.security));
		return new WebEndpointResponse<>(described);
	}

	private WebEndpointResponse<Object> export(BacklogCursor cursor, boolean shown, boolean required) {
		boolean masked = !shown || (this.sanitized && anyIsMasked(cursor));
		String remedy = shown ? SANITIZER_REMEDY : this.access.remedy(this.security);
		if (masked && required) {
			return ValueAccess.forbidden("Nothing was exported, because values would be masked", remedy);
		}
		ExportedLines lines = new ExportedLines(this, cursor.again(), shown);
		if (masked) {
			logger.warn("Session '{}': the backlog of route '{}' is exported with masked values, so the export is no "
					+ "backup. {}", this.target.parts().name(), this.target.route(), remedy);
		}
		return EndpointHeaders.export(lines, !masked);
	}

	/**
	 * Whether a sanitizer masks a value of any selected message. The check reads all
	 * these messages an extra time, because a response header has to announce masking
	 * before the first message is sent.
	 */
	private boolean anyIsMasked(BacklogCursor cursor) {
		BacklogPage page;
		do {
			page = read(cursor, Pages.MAX_LIMIT);
			for (BacklogPage.Message message : page.messages()) {
				if (Boolean.TRUE
					.equals(this.describer.describe(message.delivery(), true).get(MessageDescriber.MASKED))) {
					return true;
				}
			}
		}
		while (page.more());
		return false;
	}

	private BacklogPage read(BacklogCursor cursor, int limit) {
		return BacklogTarget.await(this.target.control().scanner().page(cursor, limit), cursor::position);
	}

	private Map<Long, Instant> running() {
		return this.target.control().running(this.target.route());
	}

	private Map<String, @Nullable Object> describe(BacklogPage.Message message, Map<Long, Instant> running,
			boolean shown) {
		MqttDelivery delivery = message.delivery();
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("id", Long.toString(message.sequence()));
		described.put("topic", delivery.topic());
		described.put("qos", delivery.qos());
		described.put("retained", delivery.retained());
		described.put("receivedAt", delivery.receivedAt());
		described.put("payloadSize", delivery.payload().length);
		described.putAll(this.describer.describe(delivery, shown));
		described.put("runningSince", running.get(message.sequence()));
		return described;
	}

	/**
	 * The exported messages as lines of JSON. The next page is read only when the client
	 * has consumed the previous page, so the inbox never waits for a client.
	 */
	private static final class ExportedLines implements Enumeration<InputStream> {

		/**
		 * The approximate number of characters in each element of this enumeration. An
		 * element has several lines, because a web server may send each element
		 * separately.
		 */
		private static final int CHUNK = 32 << 10;

		private final JsonWriter<Object> json = JsonWriter.standard().withNewLineAtEnd();

		private final BacklogListing listing;

		private final BacklogCursor cursor;

		private final boolean shown;

		private Iterator<BacklogPage.Message> messages = Collections.emptyIterator();

		private Map<Long, Instant> running = Map.of();

		private boolean more = true;

		ExportedLines(BacklogListing listing, BacklogCursor cursor, boolean shown) {
			this.listing = listing;
			this.cursor = cursor;
			this.shown = shown;
			// Read the first page now, while a failure can still set the HTTP status.
			readPage();
		}

		private void readPage() {
			BacklogPage page = this.listing.read(this.cursor, Pages.MAX_LIMIT);
			this.messages = page.messages().iterator();
			this.more = page.more();
			this.running = this.listing.running();
		}

		@Override
		public boolean hasMoreElements() {
			if (!this.messages.hasNext() && this.more) {
				readPage();
			}
			return this.messages.hasNext();
		}

		@Override
		public InputStream nextElement() {
			StringBuilder lines = new StringBuilder();
			do {
				lines.append(
						this.json.writeToString(this.listing.describe(this.messages.next(), this.running, this.shown)));
			}
			while (lines.length() < CHUNK && this.messages.hasNext());
			return new ByteArrayInputStream(lines.toString().getBytes(StandardCharsets.UTF_8));
		}

	}

}
