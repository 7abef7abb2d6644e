package io.gobridge.mqtt.actuate;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Makes one description of the latest bulk runs of several replicas.
 *
 * @param mapper has written their times
 */
record RunParts(JsonMapper mapper) {

	/** The field that the parts of a divided run have in common. */
	static final String ID = "id";

	private static final String STATE = "state";

	/** The first that any part has is that of the whole. */
	private static final List<String> STATES = List.of("RUNNING", "FAILED", "STOPPED", "COMPLETED");

	static boolean isRunning(@Nullable JsonNode run) {
		return run != null && STATES.get(0).equals(run.path(STATE).asString());
	}

	/** Returns the run that is under way or else the newest, or {@code null}. */
	@Nullable JsonNode join(List<JsonNode> runs) {
		JsonNode latest = runs.stream()
			.filter(JsonNode::isObject)
			.max(Comparator.<JsonNode, Boolean>comparing(RunParts::isRunning).thenComparing(by("startedAt")))
			.orElse(null);
		if (latest == null || !latest.has(ID)) {
			return latest;
		}
		List<JsonNode> parts = runs.stream().filter((run) -> run.path(ID).equals(latest.path(ID))).toList();
		ObjectNode whole = (ObjectNode) latest.deepCopy();
		for (String count : List.of("rate", "total", "succeeded", "failed")) {
			whole.put(count, parts.stream().mapToLong((part) -> part.path(count).asLong(0)).sum());
		}
		for (String text : List.of("lastFailure", "message")) {
			take(whole, text, parts, Comparator.comparing((part) -> !part.hasNonNull(text)));
		}
		take(whole, STATE, parts, Comparator.comparing((part) -> STATES.indexOf(part.path(STATE).asString())));
		take(whole, "startedAt", parts, by("startedAt"));
		if (!isRunning(whole)) {
			take(whole, "endedAt", parts, by("endedAt").reversed());
		}
		return whole;
	}

	private Comparator<JsonNode> by(String time) {
		return Comparator.comparing((run) -> this.mapper.treeToValue(run.path(time), Instant.class));
	}

	private static void take(ObjectNode whole, String field, List<JsonNode> parts, Comparator<JsonNode> order) {
		parts.stream().min(order).ifPresent((first) -> whole.set(field, first.get(field)));
	}

}
