package io.gobridge.mqtt.session.lifecycle;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.Disconnection;

/**
 * Chooses the address to dial. A round tries each address once, in the configured order.
 * If the last connection went silent, its address comes last, since a frozen broker would
 * hold up the round for the whole connect timeout.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class AddressRound {

	private final List<String> configured;

	private final List<String> order;

	private int position;

	AddressRound(List<String> configured) {
		this.configured = configured;
		this.order = new ArrayList<>(configured);
	}

	/** The address of the running attempt or connection, or else of the next attempt. */
	String current() {
		return this.order.get(this.position);
	}

	/** Begins a round in the configured order. */
	void restart() {
		this.order.clear();
		this.order.addAll(this.configured);
		this.position = 0;
	}

	/** Begins the round that follows a connection to the current address. */
	void connectionEnded(boolean silent) {
		String address = current();
		restart();
		if (silent) {
			this.order.remove(address);
			this.order.add(address);
		}
	}

	/**
	 * Moves on to the next address. An attempt that we gave up ourselves says nothing
	 * about its address, which therefore keeps its turn.
	 * @return whether the round has moved on to an address that it has not tried yet
	 */
	boolean attemptFailed(Disconnection reason) {
		if (reason.kind() == Disconnection.Kind.CLOSED) {
			return false;
		}
		this.position = (this.position + 1) % this.order.size();
		return this.position != 0;
	}

}
