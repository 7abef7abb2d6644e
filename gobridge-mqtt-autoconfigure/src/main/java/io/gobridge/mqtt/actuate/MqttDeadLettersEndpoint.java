package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Set;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * The endpoint {@code mqttdeadletters}: the dead letters of all stores that can be read.
 * The content of messages and exceptions is only shown if {@code show-values} allows it.
 * Reads the stores, so it may block as long as they do.
 */
@WebEndpoint(id = "mqttdeadletters")
public final class MqttDeadLettersEndpoint {

	static final int REDRIVEN_A_SECOND = 100;

	static final String RUN = "run";

	private static final int DELETED_A_SECOND = 10_000;

	private static final String SUMMARY = "summary";

	private static final String TOPICS = "topics";

	private final MqttDeadLetters deadLetters;

	private final DeadLetterDescriber describer;

	private final ValueAccess access;

	private final DeadLetterListing listing;

	private final DeadLetterExportOperation exports;

	private final RedriveOperation redrives;

	/**
	 * Creates the endpoint.
	 * @param deadLetters the dead letters
	 * @param patience how long a caller waits for the handler
	 * @param sanitizers decide which values are shown
	 * @param showValues whether values are shown at all
	 * @param roles the roles that may see values; empty for all authenticated users
	 */
	public MqttDeadLettersEndpoint(MqttDeadLetters deadLetters, Duration patience,
			Iterable<SanitizingFunction> sanitizers, Show showValues, Set<String> roles) {
		this.deadLetters = deadLetters;
		this.describer = new DeadLetterDescriber(sanitizers);
		this.access = new ValueAccess("mqttdeadletters", showValues, roles);
		this.listing = new DeadLetterListing(deadLetters, this.describer, this.access);
		this.exports = new DeadLetterExportOperation(deadLetters, this.describer, this.access,
				sanitizers.iterator().hasNext());
		this.redrives = new RedriveOperation(deadLetters, this.describer, this.access, patience);
	}

	/**
	 * Lists dead letters without their messages, oldest failure first, or exports them
	 * with their messages.
	 * @param security the caller
	 * @param session only those of this session
	 * @param route only those of this route
	 * @param code only those with this code
	 * @param topicFilter only those whose topic matches this filter
	 * @param from only those that failed then or later
	 * @param until only those that failed before
	 * @param after the identifier of the last one on the previous page
	 * @param limit how many at most; 100 by default
	 * @param format {@code lines} for all of them with their messages, one JSON object
	 * per line; omit it for a page
	 * @param exceptionClass only those with exactly this exception class
	 * @param without only those without a {@code route}, an {@code exceptionClass}, or
	 * both, separated by a comma
	 * @param values {@code required} to refuse an export with masked values
	 * @return 200 with {@code deadLetters}, {@code next}, the {@code after} of the next
	 * page or {@code null}, how many are {@code matching} and {@code stored} in all, the
	 * current or last {@code run}, and whether {@code values} are shown; 400 for an
	 * invalid limit, filter or format; 403 if required values would be masked; 503 if a
	 * store cannot be read
	 */
	@ReadOperation
	public WebEndpointResponse<Object> list(SecurityContext security, @Nullable String session, @Nullable String route,
			@Nullable DeadLetterCode code, @Nullable String topicFilter, @Nullable OffsetDateTime from,
			@Nullable OffsetDateTime until, @Nullable String after, @Nullable Integer limit, @Nullable String format,
			@Nullable String exceptionClass, @Nullable String without, @Nullable String values) {
		if (format != null && !"lines".equals(format)) {
			return Responses.badRequest("format may be 'lines', or left out");
		}
		if (values != null && (format == null || !"required".equals(values))) {
			return Responses.badRequest("Field 'values' may be 'required' with format=lines, or left out");
		}
		DeadLetterRequest request = new DeadLetterRequest(session, route, code, exceptionClass, without, topicFilter,
				from, until);
		return guarded(() -> {
			int size = Pages.size(limit);
			return (format != null) ? this.exports.export(security, request.query(), values != null)
					: this.listing.page(security, request.query(), after, size);
		});
	}

	/**
	 * Shows one dead letter with its message.
	 * @param security the caller
	 * @param id the identifier of the dead letter
	 * @return 200 with the dead letter, 404 if there is none, 503 if a store cannot be
	 * read
	 */
	public WebEndpointResponse<Object> show(SecurityContext security, String id) {
		return guarded(() -> this.listing.one(security, id));
	}

	/**
	 * Shows one dead letter, the summary, the topics, or the latest run. They share an
	 * operation because Actuator has no fixed path segments.
	 * @param security the caller
	 * @param id the identifier of a dead letter, {@code run}, or {@code summary} or
	 * {@code topics}, to which the filters apply
	 * @param session only those of this session
	 * @param route only those of this route
	 * @param code only those with this code
	 * @param topicFilter only those whose topic matches this filter
	 * @param from only those that failed then or later
	 * @param until only those that failed before
	 * @param exceptionClass only those with exactly this exception class
	 * @param without only those without a {@code route}, an {@code exceptionClass}, or
	 * both, separated by a comma
	 * @param limit how many topics at most; 100 by default
	 * @return 200 with the dead letter, or with the {@code groups} or {@code topics},
	 * largest first; 400 for an invalid filter or limit; 404 if there is no such dead
	 * letter; 503 if a store cannot be read
	 */
	@ReadOperation
	public WebEndpointResponse<Object> show(SecurityContext security, @Selector String id, @Nullable String session,
			@Nullable String route, @Nullable DeadLetterCode code, @Nullable String topicFilter,
			@Nullable OffsetDateTime from, @Nullable OffsetDateTime until, @Nullable String exceptionClass,
			@Nullable String without, @Nullable Integer limit) {
		if (RUN.equals(id)) {
			return this.listing.progress(security);
		}
		if (!isOverview(id)) {
			return show(security, id);
		}
		DeadLetterRequest request = new DeadLetterRequest(session, route, code, exceptionClass, without, topicFilter,
				from, until);
		if (TOPICS.equals(id)) {
			return guarded(() -> this.listing.topics(request.query(), Pages.size(limit)));
		}
		if (limit != null) {
			return Responses.badRequest("Field 'limit' is not for the summary, which has all groups; leave it out");
		}
		return guarded(() -> this.listing.summary(security, request.query()));
	}

	/** Whether the answer for the last segment of a path, if any, has the latest run. */
	static boolean showsRun(@Nullable String id) {
		return id == null || SUMMARY.equals(id) || RUN.equals(id);
	}

	ValueAccess access() {
		return this.access;
	}

	/** Whether the last segment of a path stands for many dead letters. */
	static boolean isOverview(@Nullable Object id) {
		return SUMMARY.equals(id) || TOPICS.equals(id);
	}

	/**
	 * Starts redriving or deleting many, or stops that.
	 * @param security the caller
	 * @param action {@code redrive}, {@code delete} or {@code stop}
	 * @param session only those of this session
	 * @param route only those of this route
	 * @param code only those with this code
	 * @param topicFilter only those whose topic matches this filter
	 * @param from only those that failed then or later
	 * @param until only those that failed before
	 * @param rate how many a second at most; by default 100, or 10 000 when deleting
	 * @param targetRoute the route to redrive them to instead of their own
	 * @param exceptionClass only those with exactly this exception class
	 * @param without only those without a {@code route}, an {@code exceptionClass}, or
	 * both, separated by a comma
	 * @return 202 with the run; 400 for an invalid action, filter or rate; 404 if there
	 * is no run to stop; 409 if one is under way already; 503 if a store cannot be read
	 */
	@WriteOperation
	public WebEndpointResponse<Object> actOnMany(SecurityContext security, String action, @Nullable String session,
			@Nullable String route, @Nullable DeadLetterCode code, @Nullable String topicFilter,
			@Nullable OffsetDateTime from, @Nullable OffsetDateTime until, @Nullable Integer rate,
			@Nullable String targetRoute, @Nullable String exceptionClass, @Nullable String without) {
		if (targetRoute != null && !"redrive".equals(action)) {
			return Responses
				.badRequest("Field 'targetRoute' is valid only for the action redrive; filter with 'route'");
		}
		DeadLetterRequest request = new DeadLetterRequest(session, route, code, exceptionClass, without, topicFilter,
				from, until);
		return guarded(() -> {
			switch (action) {
				case "redrive" -> this.deadLetters.redriveMatching(request.query(),
						(rate != null) ? rate : REDRIVEN_A_SECOND, targetRoute);
				case "delete" ->
					this.deadLetters.deleteMatching(request.query(), (rate != null) ? rate : DELETED_A_SECOND);
				case "stop" -> this.deadLetters.stopRun();
				default -> {
					return Responses.badRequest("action may be redrive, delete or stop");
				}
			}
			return this.deadLetters.progress()
				.map((run) -> new WebEndpointResponse<Object>(this.describer.run(run, this.access.isShown(security)),
						Responses.ACCEPTED))
				.orElseGet(Responses::notFound);
		});
	}

	/**
	 * Gives a dead letter to the current handler of its route, and deletes it once it is
	 * handled. The caller is unknown here, since asking for the security context would
	 * make a request body mandatory; so what the handler says is only shown if everybody
	 * may see it.
	 * @param id the identifier of the dead letter
	 * @param action {@code redrive}
	 * @return 200 if it was handled and deleted; 202 if the handler did not finish in
	 * time (the record is deleted if it succeeds later); 404 if there is no such dead
	 * letter or action; 409 if it was not handled and the record stays; 503 if a store
	 * cannot be read or written
	 */
	@WriteOperation
	public WebEndpointResponse<Object> act(@Selector String id, @Selector String action) {
		return redrive(SecurityContext.NONE, id, action, null, null, null);
	}

	/**
	 * Like {@link #act}, for requests with a body, whose caller is known.
	 * @param security the caller
	 * @param id the identifier of the dead letter
	 * @param action {@code redrive}
	 * @param targetRoute the route to redrive it to instead of its own
	 * @param payload a corrected payload; the record keeps its own until the handler
	 * succeeds
	 * @param payloadEncoding {@code utf-8}, the default, or {@code base64}
	 * @return the same responses as {@link #act}; 400 for a payload that is invalid or
	 * too large; 403 for a payload from a caller who may not see values
	 */
	@WriteOperation
	public WebEndpointResponse<Object> redrive(SecurityContext security, @Selector String id, @Selector String action,
			@Nullable String targetRoute, @Nullable String payload, @Nullable String payloadEncoding) {
		if (!"redrive".equals(action)) {
			return Responses.notFound();
		}
		return guarded(() -> this.redrives.redrive(security, id, targetRoute, payload, payloadEncoding));
	}

	/**
	 * Deletes a dead letter.
	 * @param id the identifier of the dead letter
	 * @return 204, 404 if there is none, 503 if a store cannot be written
	 */
	@DeleteOperation
	public WebEndpointResponse<Object> delete(@Selector String id) {
		return guarded(() -> this.deadLetters.delete(id)
				? new WebEndpointResponse<>(WebEndpointResponse.STATUS_NO_CONTENT) : Responses.notFound());
	}

	private static WebEndpointResponse<Object> guarded(Supplier<WebEndpointResponse<Object>> operation) {
		try {
			return operation.get();
		}
		catch (StoreException ex) {
			return Responses.unavailable(ex.getMessage());
		}
		catch (IllegalArgumentException | UnsupportedOperationException ex) {
			return Responses.badRequest(ex.getMessage());
		}
		catch (IllegalStateException ex) {
			return Responses.conflict(ex.getMessage());
		}
	}

}
