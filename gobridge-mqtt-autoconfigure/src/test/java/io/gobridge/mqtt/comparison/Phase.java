package io.gobridge.mqtt.comparison;

import java.util.List;

/**
 * What a route did with the live messages of a case, or with their redrive.
 *
 * @param given the messages that it was given, with their copies
 * @param calls the handler's calls, in the order in which they began
 * @param deadLetters the messages that were dead letters afterwards
 */
record Phase(boolean redrive, List<Integer> given, List<Call> calls, List<Integer> deadLetters) {

	List<Call> callsWith(int message) {
		return this.calls.stream().filter((call) -> call.messages.contains(message)).toList();
	}

	/** Returns the messages that were in the call's batch or shared transaction. */
	List<Integer> groupOf(Call call) {
		return this.calls.stream()
			.filter((other) -> other.transaction == call.transaction)
			.flatMap((other) -> other.messages.stream())
			.toList();
	}

	@Override
	public String toString() {
		return this.redrive ? "redriven" : "live";
	}

}
