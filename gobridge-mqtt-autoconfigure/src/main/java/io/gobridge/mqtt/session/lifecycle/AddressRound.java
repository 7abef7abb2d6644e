package io.gobridge.mqtt.session.lifecycle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.Disconnection;

/**
 * Chooses the address to dial. A round tries each address once, in the configured order.
 * Silent addresses come last, since a frozen broker would hold up the round for the whole
 * connect timeout. That includes those that the session's other connection found silent.
 * An address counts as silent until it accepts either connection, or until the connection
 * that avoided it has ended.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class AddressRound {

	private final List<String> configured;

	private final List<String> order;

	private final SessionHandle handle;

	private final Set<String> silent;

	private int position;

	AddressRound(List<String> configured, SessionHandle handle) {
		this.handle = handle;
		this.silent = handle.silentAddresses();
		this.configured = configured;
		this.order = new ArrayList<>(configured);
	}

	/** The address of the running attempt or connection, or else of the next attempt. */
	String current() {
		return this.order.get(this.position);
	}

	/** Begins a round. */
	void restart() {
		this.order.clear();
		this.order.addAll(this.configured);
		// Copies, since the other connection may change the sets during the sort.
		this.order.sort(Comparator.<String, Boolean>comparing(Set.copyOf(this.silent)::contains)
			.thenComparing(Set.copyOf(this.handle.silentAddressesOfOther())::contains));
		this.position = 0;
	}

	void connected() {
		this.silent.remove(current());
		this.handle.silentAddressesOfOther().remove(current());
	}

	/** Begins the round that follows a connection to the current address. */
	void connectionEnded(boolean wentSilent) {
		this.silent.clear();
		if (wentSilent) {
			this.silent.add(current());
		}
		restart();
	}

	/**
	 * Moves on to the next address. An attempt that we gave up ourselves says nothing
	 * about its address, which therefore keeps its turn.
	 * @return whether the round has moved on to an address that it has not tried yet
	 */
	boolean attemptFailed(Disconnection reason, boolean timedOut) {
		if (reason.kind() == Disconnection.Kind.CLOSED) {
			return false;
		}
		if (timedOut && reason.kind() == Disconnection.Kind.UNREACHABLE) {
			this.silent.add(current());
		}
		if (++this.position == this.order.size()) {
			restart();
		}
		return this.position != 0;
	}

}
