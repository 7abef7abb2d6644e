package io.gobridge.mqtt.actuate;

import java.util.Iterator;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import io.gobridge.mqtt.deadletter.FailedRedrive;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import org.jspecify.annotations.Nullable;

/**
 * The described dead letters of an export, each read from its store when its turn comes.
 */
final class ExportedDeadLetters implements Iterator<Map<String, @Nullable Object>> {

	private static final int PAGE = 100;

	private final MqttDeadLetters deadLetters;

	private final DeadLetterQuery query;

	private final DeadLetterDescriber describer;

	private final boolean shown;

	private List<String> page = List.of();

	private Map<String, FailedRedrive> redrives = Map.of();

	private int next;

	/** Reads the first page, so that a bad filter or store fails before the response. */
	ExportedDeadLetters(MqttDeadLetters deadLetters, DeadLetterQuery query, DeadLetterDescriber describer,
			boolean shown) {
		this.deadLetters = deadLetters;
		this.query = query;
		this.describer = describer;
		this.shown = shown;
		read(null);
	}

	private void read(@Nullable String after) {
		this.page = this.deadLetters.search(this.query, after, PAGE).stream().map(DeadLetterMetadata::id).toList();
		this.redrives = this.deadLetters.lastRedrives(this.page);
		this.next = 0;
	}

	@Override
	public boolean hasNext() {
		if (this.next == PAGE) {
			read(this.page.get(PAGE - 1));
		}
		return this.next < this.page.size();
	}

	/** Empty if it was deleted meanwhile. */
	@Override
	public Map<String, @Nullable Object> next() {
		String id = this.page.get(this.next++);
		DeadLetter found = this.deadLetters.find(id).orElse(null);
		return (found != null) ? this.describer.describe(found, this.redrives.get(id), this.shown) : Map.of();
	}

}
