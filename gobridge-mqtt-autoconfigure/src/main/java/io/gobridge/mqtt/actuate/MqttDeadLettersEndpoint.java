package io.gobridge.mqtt.actuate;

import java.io.SequenceInputStream;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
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
import org.springframework.core.io.InputStreamResource;
import org.springframework.util.MimeType;

/**
 * The endpoint {@code mqttdeadletters}: the dead letters of all stores that can be read.
 * The content of messages and exceptions is only shown if {@code show-values} allows it.
 * Reads the stores, so it may block as long as they do.
 */
@WebEndpoint(id = "mqttdeadletters")
public final class MqttDeadLettersEndpoint {

	private static final int DEFAULT_LIMIT = 100;

	private static final int MAX_LIMIT = 1000;

	/** Bounds the topics and filters of a page, which may have 64 KiB each. */
	private static final int MAX_PAGE_CHARS = 2 << 20;

	private static final int FETCH_SIZE = 100;

	private static final int REDRIVEN_A_SECOND = 100;

	private static final int DELETED_A_SECOND = 10_000;

	private static final MimeType LINES = new MimeType("application", "x-ndjson");

	private final MqttDeadLetters deadLetters;

	private final DeadLetterDescriber describer;

	private final Duration patience;

	private final Show showValues;

	private final Set<String> roles;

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
		this.patience = patience;
		this.showValues = showValues;
		this.roles = Set.copyOf(roles);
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
	 * @return 200 with {@code deadLetters}, {@code next}, the {@code after} of the next
	 * page or {@code null}, how many are {@code stored} in all, and the current or last
	 * {@code run}; 400 for an invalid limit, filter or format; 503 if a store cannot be
	 * read
	 */
	@ReadOperation
	public WebEndpointResponse<Object> list(SecurityContext security, @Nullable String session, @Nullable String route,
			@Nullable DeadLetterCode code, @Nullable String topicFilter, @Nullable OffsetDateTime from,
			@Nullable OffsetDateTime until, @Nullable String after, @Nullable Integer limit, @Nullable String format) {
		boolean shown = isShown(security);
		DeadLetterFilter filter = filter(session, route, code, topicFilter, from, until);
		int size = (limit != null) ? limit : DEFAULT_LIMIT;
		if (size < 1 || size > MAX_LIMIT) {
			return Responses.badRequest("limit is " + size + "; it may be 1 to " + MAX_LIMIT);
		}
		if (format != null && !"lines".equals(format)) {
			return Responses.badRequest("format may be 'lines', or left out");
		}
		return guarded(() -> {
			if (format != null) {
				return new WebEndpointResponse<>(
						new InputStreamResource(new SequenceInputStream(new ExportedDeadLetters(this.deadLetters,
								filter, (deadLetter) -> this.describer.describe(deadLetter, shown)))),
						LINES);
			}
			Map<String, @Nullable Object> page = page(filter, after, size, shown);
			page.put("stored", this.deadLetters.count());
			page.put("run", this.deadLetters.lastRun().map((run) -> this.describer.run(run, shown)).orElse(null));
			return new WebEndpointResponse<>(page);
		});
	}

	/**
	 * Lists a page of all dead letters, as an anonymous caller sees it.
	 * @deprecated use {@link MqttDeadLetters}
	 */
	@Deprecated
	public WebEndpointResponse<Object> list(@Nullable String after, @Nullable Integer limit) {
		return list(SecurityContext.NONE, null, null, null, null, null, null, after, limit, null);
	}

	private Map<String, @Nullable Object> page(DeadLetterFilter filter, @Nullable String after, int size,
			boolean shown) {
		List<DeadLetterMetadata> read = new ArrayList<>();
		long chars = 0;
		while (true) {
			// One more than fits tells whether there is a next page.
			int wanted = Math.min(FETCH_SIZE, size + 1 - read.size());
			List<DeadLetterMetadata> fetched = this.deadLetters.list(filter,
					read.isEmpty() ? after : read.get(read.size() - 1).id(), wanted);
			for (DeadLetterMetadata metadata : fetched) {
				read.add(metadata);
				if (read.size() > size || chars >= MAX_PAGE_CHARS) {
					return this.describer.page(read, read.size() - 1, shown);
				}
				chars += metadata.topic().length() + Objects.toString(metadata.removedFilter(), "").length();
			}
			if (fetched.size() < wanted) {
				return this.describer.page(read, size, shown);
			}
		}
	}

	/**
	 * Shows one dead letter with its message.
	 * @param security the caller
	 * @param id the identifier of the dead letter
	 * @return 200 with the dead letter, 404 if there is none, 503 if a store cannot be
	 * read
	 */
	@ReadOperation
	public WebEndpointResponse<Object> show(SecurityContext security, @Selector String id) {
		boolean shown = isShown(security);
		return guarded(() -> this.deadLetters.find(id)
			.map((found) -> new WebEndpointResponse<Object>(this.describer.describe(found, shown)))
			.orElseGet(Responses::notFound));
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
	 * @return 202 with the run; 400 for an invalid action, filter or rate; 404 if there
	 * is no run to stop; 409 if one is under way already; 503 if a store cannot be read
	 */
	public WebEndpointResponse<Object> actOnMany(SecurityContext security, String action, @Nullable String session,
			@Nullable String route, @Nullable DeadLetterCode code, @Nullable String topicFilter,
			@Nullable OffsetDateTime from, @Nullable OffsetDateTime until, @Nullable Integer rate) {
		return actOnMany(security, action, session, route, code, topicFilter, from, until, rate, null);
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
	 * @return 202 with the run; 400 for an invalid action, filter or rate; 404 if there
	 * is no run to stop; 409 if one is under way already; 503 if a store cannot be read
	 */
	@WriteOperation
	public WebEndpointResponse<Object> actOnMany(SecurityContext security, String action, @Nullable String session,
			@Nullable String route, @Nullable DeadLetterCode code, @Nullable String topicFilter,
			@Nullable OffsetDateTime from, @Nullable OffsetDateTime until, @Nullable Integer rate,
			@Nullable String targetRoute) {
		if (targetRoute != null && !"redrive".equals(action)) {
			return Responses
				.badRequest("Field 'targetRoute' is valid only for the action redrive; filter with 'route'");
		}
		DeadLetterFilter filter = filter(session, route, code, topicFilter, from, until);
		return guarded(() -> {
			switch (action) {
				case "redrive" ->
					this.deadLetters.redriveAll(filter, (rate != null) ? rate : REDRIVEN_A_SECOND, targetRoute);
				case "delete" -> this.deadLetters.deleteAll(filter, (rate != null) ? rate : DELETED_A_SECOND);
				case "stop" -> this.deadLetters.stopRun();
				default -> {
					return Responses.badRequest("action may be redrive, delete or stop");
				}
			}
			return this.deadLetters.lastRun()
				.map((run) -> new WebEndpointResponse<Object>(this.describer.run(run, isShown(security)),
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
		return redrive(id, action, null);
	}

	/**
	 * Like {@link #act}, for requests with a body.
	 * @param id the identifier of the dead letter
	 * @param action {@code redrive}
	 * @param targetRoute the route to redrive it to instead of its own
	 * @return the same responses as {@link #act}
	 */
	@WriteOperation
	public WebEndpointResponse<Object> redrive(@Selector String id, @Selector String action,
			@Nullable String targetRoute) {
		if (!"redrive".equals(action)) {
			return Responses.notFound();
		}
		return guarded(() -> {
			CompletableFuture<@Nullable RedriveResult> ended = this.deadLetters.redrive(id, targetRoute)
				.<@Nullable RedriveResult>thenApply((result) -> result);
			RedriveResult result = ended.completeOnTimeout(null, this.patience.toMillis(), TimeUnit.MILLISECONDS)
				.join();
			if (result == null) {
				return new WebEndpointResponse<>(
						Map.of("id", id, "redrive", "RUNNING", "message", "The handler has not ended within "
								+ this.patience.toSeconds() + " s; the dead letter is deleted if it ends well"),
						Responses.ACCEPTED);
			}
			Map<String, @Nullable Object> described = this.describer.redriven(result, isShown(SecurityContext.NONE));
			return switch (result.outcome()) {
				case HANDLED -> new WebEndpointResponse<>(described);
				case FAILED -> new WebEndpointResponse<>(described, Responses.CONFLICT);
				case NOT_DELETED ->
					new WebEndpointResponse<>(described, WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE);
				case NOT_FOUND -> Responses.notFound();
			};
		});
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

	private boolean isShown(SecurityContext security) {
		return this.showValues.isShown(security, this.roles);
	}

	private static DeadLetterFilter filter(@Nullable String session, @Nullable String route,
			@Nullable DeadLetterCode code, @Nullable String topicFilter, @Nullable OffsetDateTime from,
			@Nullable OffsetDateTime until) {
		return new DeadLetterFilter(session, route, code, topicFilter, (from != null) ? from.toInstant() : null,
				(until != null) ? until.toInstant() : null);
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
