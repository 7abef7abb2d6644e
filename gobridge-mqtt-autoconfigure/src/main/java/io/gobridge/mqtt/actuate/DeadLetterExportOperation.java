package io.gobridge.mqtt.actuate;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Enumeration;
import java.util.Map;

import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.json.JsonWriter;

/**
 * Exports dead letters as lines of JSON. A response header says whether their values are
 * masked.
 *
 * @param sanitized whether the application has {@code SanitizingFunction} beans
 */
record DeadLetterExportOperation(MqttDeadLetters deadLetters, DeadLetterDescriber describer, ValueAccess access,
		boolean sanitized) {

	private static final Logger logger = LoggerFactory.getLogger(DeadLetterExportOperation.class);

	private static final String SANITIZER_REMEDY = "A SanitizingFunction bean changes values of these dead letters; "
			+ "select others, or let it pass their values";

	/**
	 * Begins an export.
	 * @param required whether to refuse the export if values would be masked
	 */
	WebEndpointResponse<Object> export(SecurityContext security, DeadLetterQuery query, boolean required) {
		boolean shown = this.access.isShown(security);
		boolean masked = !shown || (this.sanitized && anyIsMasked(query));
		String remedy = shown ? SANITIZER_REMEDY : this.access.remedy(security);
		if (masked && required) {
			return ValueAccess.forbidden("Nothing was exported, because values would be masked", remedy);
		}
		Lines lines = new Lines(new ExportedDeadLetters(this.deadLetters, query, this.describer, shown), masked);
		if (masked) {
			logger.warn("Exporting dead letters with masked values: the export is no backup, so do not delete them. {}",
					remedy);
		}
		return EndpointHeaders.export(lines, !masked);
	}

	/**
	 * Whether a sanitizer masks a value of any selected dead letter. The check reads all
	 * these dead letters an extra time, because a response header has to announce masking
	 * before the first dead letter is sent.
	 */
	private boolean anyIsMasked(DeadLetterQuery query) {
		ExportedDeadLetters records = new ExportedDeadLetters(this.deadLetters, query, this.describer, true);
		while (records.hasNext()) {
			if (isMasked(records.next())) {
				return true;
			}
		}
		return false;
	}

	private static boolean isMasked(Map<String, @Nullable Object> record) {
		return Boolean.TRUE.equals(record.get(MessageDescriber.MASKED));
	}

	/**
	 * The exported dead letters, as one line of JSON each.
	 *
	 * @param masked whether the response header says that values are masked. If it is
	 * {@code false}, a dead letter with masked values is left out. Such a dead letter can
	 * only have been stored after the header was decided
	 */
	private record Lines(ExportedDeadLetters records, boolean masked) implements Enumeration<InputStream> {

		private static final JsonWriter<Object> JSON = JsonWriter.standard().withNewLineAtEnd();

		@Override
		public boolean hasMoreElements() {
			return this.records.hasNext();
		}

		@Override
		public InputStream nextElement() {
			Map<String, @Nullable Object> record = this.records.next();
			if (record.isEmpty() || (isMasked(record) && !this.masked)) {
				return InputStream.nullInputStream();
			}
			return new ByteArrayInputStream(JSON.writeToString(record).getBytes(StandardCharsets.UTF_8));
		}

	}

}
