package io.gobridge.mqtt.actuate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.gobridge.mqtt.deadletter.DeadLetterGroup;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import io.gobridge.mqtt.deadletter.DeadLetterTopics;
import io.gobridge.mqtt.deadletter.FailedRedrive;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Answers the requests that read dead letters: a page of them, their summary, their
 * topics, or a single dead letter.
 */
record DeadLetterListing(MqttDeadLetters deadLetters, DeadLetterDescriber describer, ValueAccess access) {

	/**
	 * Limits the total length of the topics and filters on a page, since a single topic
	 * or filter may be 64 KiB long.
	 */
	private static final int MAX_PAGE_CHARS = 2 << 20;

	private static final int FETCH_SIZE = 100;

	WebEndpointResponse<Object> page(SecurityContext security, DeadLetterQuery query, @Nullable String after,
			int size) {
		boolean shown = this.access.isShown(security);
		Map<String, @Nullable Object> run = run(shown);
		List<Map<String, @Nullable Object>> records = new ArrayList<>();
		String position = after;
		long chars = 0;
		while (true) {
			// Fetch one extra record to learn whether there is a next page.
			int wanted = Math.min(FETCH_SIZE, size + 1 - records.size());
			List<DeadLetterMetadata> fetched = this.deadLetters.search(query, position, wanted);
			Map<String, FailedRedrive> redrives = this.deadLetters
				.lastRedrives(fetched.stream().map(DeadLetterMetadata::id).toList());
			for (DeadLetterMetadata metadata : fetched) {
				if (records.size() == size || chars >= MAX_PAGE_CHARS) {
					return page(security, query, records, position, run);
				}
				records.add(this.describer.metadata(metadata, redrives.get(metadata.id()), shown));
				position = metadata.id();
				chars += metadata.topic().length() + Objects.toString(metadata.removedFilter(), "").length();
			}
			if (fetched.size() < wanted) {
				return page(security, query, records, null, run);
			}
		}
	}

	private WebEndpointResponse<Object> page(SecurityContext security, DeadLetterQuery query,
			List<Map<String, @Nullable Object>> records, @Nullable String next,
			@Nullable Map<String, @Nullable Object> run) {
		long stored = this.deadLetters.count();
		Map<String, @Nullable Object> page = new LinkedHashMap<>();
		page.put("deadLetters", records);
		page.put("next", next);
		page.put("matching", query.equals(DeadLetterQuery.ALL) ? stored : this.deadLetters.count(query));
		return withState(security, page, stored, run);
	}

	WebEndpointResponse<Object> summary(SecurityContext security, DeadLetterQuery query) {
		boolean shown = this.access.isShown(security);
		Map<String, @Nullable Object> run = run(shown);
		List<DeadLetterGroup> groups = this.deadLetters.summary(query);
		long matching = groups.stream().mapToLong(DeadLetterGroup::count).sum();
		Map<String, @Nullable Object> summary = new LinkedHashMap<>();
		summary.put("groups", groups.stream().map((group) -> this.describer.group(group, query, shown)).toList());
		summary.put("matching", matching);
		return withState(security, summary, query.equals(DeadLetterQuery.ALL) ? matching : this.deadLetters.count(),
				run);
	}

	WebEndpointResponse<Object> progress(SecurityContext security) {
		return new WebEndpointResponse<>(Collections.singletonMap("run", run(this.access.isShown(security))));
	}

	WebEndpointResponse<Object> topics(DeadLetterQuery query, int limit) {
		DeadLetterTopics topics = this.deadLetters.topics(query, limit);
		Map<String, Object> body = new LinkedHashMap<>();
		body.put("topics", topics.topics().stream().map(DeadLetterListing::describe).toList());
		body.put("matching", topics.matching());
		body.put("others", topics.others());
		return new WebEndpointResponse<>(body);
	}

	private static Map<String, Object> describe(DeadLetterTopics.Count count) {
		Map<String, Object> described = new LinkedHashMap<>();
		described.put("topic", count.topic());
		described.put("count", count.count());
		return described;
	}

	/**
	 * Describes the progress of the latest bulk redrive or deletion, or returns
	 * {@code null} if there has been none. Call this before reading the dead letters.
	 * Otherwise a response could show a finished run together with dead letters that the
	 * run has removed.
	 */
	private @Nullable Map<String, @Nullable Object> run(boolean shown) {
		return this.deadLetters.progress().map((run) -> this.describer.run(run, shown)).orElse(null);
	}

	private WebEndpointResponse<Object> withState(SecurityContext security, Map<String, @Nullable Object> body,
			long stored, @Nullable Map<String, @Nullable Object> run) {
		body.put("stored", stored);
		body.put("run", run);
		body.put("values", this.access.describe(security));
		return new WebEndpointResponse<>(body);
	}

	WebEndpointResponse<Object> one(SecurityContext security, String id) {
		return this.deadLetters.find(id).map((found) -> {
			Map<String, @Nullable Object> described = this.describer.describe(found,
					this.deadLetters.lastRedrives(List.of(id)).get(id), this.access.isShown(security));
			described.put("values", this.access.describe(security));
			return new WebEndpointResponse<Object>(described);
		}).orElseGet(Responses::notFound);
	}

}
