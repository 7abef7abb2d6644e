package io.gobridge.mqtt.router.inbound;

import java.util.BitSet;

import io.gobridge.mqtt.session.PacketIdentifiers;

/**
 * A lower bound for the messages that are missing among packet identifiers which have
 * wrapped an unknown number of times. An identifier comes once in each lap of 65,535
 * messages. So whatever the order of arrival, its third use proves that the broker has
 * numbered two whole laps before it.
 */
final class IdentifierLaps {

	/** How often each distance from the base has arrived. */
	private final int[] uses = new int[PacketIdentifiers.LAST + 1];

	/** How many messages the broker has numbered at least since the base. */
	private long numbered;

	private long arrived;

	/** Starts with the distances from the base that have arrived so far. */
	IdentifierLaps(BitSet distances) {
		distances.stream().forEach(this::arrived);
	}

	/** Notes a message whose identifier is 1 to 65,535 ahead of the base. */
	void arrived(int distance) {
		this.numbered = Math.max(this.numbered, distance + (long) PacketIdentifiers.LAST * this.uses[distance]++);
		this.arrived++;
	}

	int missing() {
		return (int) Math.min(this.numbered - this.arrived, Integer.MAX_VALUE / 2);
	}

}
