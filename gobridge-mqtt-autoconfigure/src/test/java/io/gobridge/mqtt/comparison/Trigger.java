package io.gobridge.mqtt.comparison;

import java.util.List;

/**
 * The messages for which something happens, before and after the repair that precedes a
 * redrive.
 */
record Trigger(List<Integer> live, List<Integer> redriven) {

	static final Trigger NEVER = new Trigger(List.of(), List.of());

	boolean fires(Call call, int message) {
		return (call.isRedrive() ? this.redriven : this.live).contains(message);
	}

	@Override
	public String toString() {
		return "for " + this.live + (this.redriven.isEmpty() ? "" : " and redriven " + this.redriven);
	}

}
