package io.gobridge.mqtt.pause;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.StoreException;

/**
 * An operator's pause of a route. Format 1 is one line, which is also a valid topic name:
 * {@code 1/<persistent|temporary>/<declared|registered>/<epoch milliseconds>/<session>/<route>},
 * and {@code /<route>} for each successor. Names are percent-encoded.
 *
 * @param route the id of the route
 * @param session the name of its session
 * @param persistent whether the pause lasts until an operator resumes the route. A
 * temporary pause is stored only so that the next process can report its end
 * @param declared whether the route is declared, and not registered at run time. A
 * declared route that is missing at a start will not appear later
 * @param since when the operator asked for the pause, in whole milliseconds
 * @param successors routes that list this route as a former id ({@code formerly}) but
 * must not inherit the pause, because they have inherited it already, or existed before
 * the pause began
 */
record Pause(String route, String session, boolean persistent, boolean declared, Instant since,
		List<String> successors) {

	private static final String FORMAT = "1";

	private static final int FIELDS = 6;

	Pause withSuccessor(String successor) {
		return new Pause(this.route, this.session, this.persistent, this.declared, this.since,
				Stream.concat(this.successors.stream(), Stream.of(successor)).toList());
	}

	/**
	 * Whether the route of one pause is a successor of the other pause's route, as after
	 * a rename.
	 */
	boolean isRelatedTo(Pause other) {
		return this.successors.contains(other.route) || other.successors.contains(this.route);
	}

	String encode() {
		return Stream
			.concat(Stream.of(FORMAT, this.persistent ? "persistent" : "temporary",
					this.declared ? "declared" : "registered", Long.toString(this.since.toEpochMilli()), this.session,
					this.route), this.successors.stream())
			.map((field) -> URLEncoder.encode(field, StandardCharsets.UTF_8).replace("+", "%20"))
			.collect(Collectors.joining("/"));
	}

	/**
	 * Reads a stored pause.
	 * @param location where the pause is stored, for error messages
	 * @throws StoreException if it is damaged, or of a later format
	 */
	static Pause decode(String text, String location) {
		if (!text.startsWith(FORMAT + "/")) {
			throw new StoreException(StoreException.Kind.UNKNOWN_FORMAT, location,
					"has a pause that a later version has written", "Run that version, and resume the route there.",
					null);
		}
		try {
			List<String> fields = Stream.of(text.split("/", -1))
				.map((field) -> URLDecoder.decode(field, StandardCharsets.UTF_8))
				.toList();
			Pause pause = new Pause(fields.get(5), fields.get(4), fields.get(1).equals("persistent"),
					fields.get(2).equals("declared"), Instant.ofEpochMilli(Long.parseLong(fields.get(3))),
					fields.subList(FIELDS, fields.size()));
			if (!pause.encode().equals(text)) {
				throw new IllegalArgumentException("It is not spelled as it was written");
			}
			return pause;
		}
		catch (IllegalArgumentException | IndexOutOfBoundsException ex) {
			throw new StoreException(StoreException.Kind.CORRUPT, location, "has a damaged pause",
					"Restore it from a backup, or delete that record and pause the route again.", ex);
		}
	}

}
