package io.gobridge.mqtt.session.lifecycle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.Disconnection;

/**
 * Chooses the address to dial. A round tries each address once, in the configured order.
 * Addresses that have stopped answering ("silent") come last, since a frozen broker would
 * delay the round by the whole connect timeout.
 * <p>
 * A session may have a second connection, and an address that either connection found
 * silent comes last for both. An address stops counting as silent when either connection
 * succeeds there. Each connection also forgets its silent addresses when it has been
 * connected to another address and is disconnected.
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
		// Sort by copies of the sets, since the other connection may change them during
		// the sort.
		this.order.sort(Comparator.<String, Boolean>comparing(Set.copyOf(this.silent)::contains)
			.thenComparing(Set.copyOf(this.handle.silentAddressesOfOther())::contains));
		this.position = 0;
	}

	void connected() {
		this.silent.remove(current());
		this.handle.silentAddressesOfOther().remove(current());
	}

	/** Begins a new round after the connection to the current address has ended. */
	void connectionEnded(boolean wentSilent) {
		this.silent.clear();
		if (wentSilent) {
			this.silent.add(current());
		}
		restart();
	}

	/**
	 * Moves on to the next address. An attempt that we gave up ourselves says nothing
	 * about its address, so that address is tried again.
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
