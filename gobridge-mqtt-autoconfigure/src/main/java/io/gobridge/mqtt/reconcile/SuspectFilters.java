package io.gobridge.mqtt.reconcile;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.reconcile.Answer.Refusal;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the unwanted filters whose UNSUBSCRIBE makes the broker close the connection.
 * Repeating that UNSUBSCRIBE on every connection would keep the session down forever.
 * <p>
 * A filter is a suspect once two connections have ended while a packet with that filter
 * was unanswered. Those connections may have ended for another reason. So the filter is
 * then unsubscribed alone, on a connection that has been stable for a grace period. Only
 * if that connection ends too is the filter given up, which means that the session
 * forgets it.
 * <p>
 * A filter with {@code $share/} is never given up. The session then stays
 * {@code DEGRADED}, and after each start that filter makes the broker close three
 * connections.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class SuspectFilters {

	private static final Logger logger = LoggerFactory.getLogger(FilterReconciler.class);

	private final ReconcilePorts ports;

	private final FilterBook book;

	/** How strongly each filter is suspected, since the broker last answered for it. */
	private final Map<TopicFilter, Evidence> evidence = new HashMap<>();

	/** The evidence that each unanswered filter would get if the connection ended now. */
	private final Map<TopicFilter, Evidence> unanswered = new HashMap<>();

	private long stableAt;

	SuspectFilters(ReconcilePorts ports, FilterBook book) {
		this.ports = ports;
		this.book = book;
	}

	void sent(Packet packet) {
		for (ManagedFilter filter : packet.filters()) {
			if (!packet.subscribe() && filter.broker() == BrokerState.UNPROVEN) {
				// The filter is not suspected, since the broker has answered an
				// UNSUBSCRIBE for it before.
				continue;
			}
			Evidence repeated = (!packet.subscribe() && includes(filter)) ? Evidence.FATAL : Evidence.SUSPECT;
			this.unanswered.put(filter.filter(), this.evidence.containsKey(filter.filter()) ? repeated : Evidence.CUT);
		}
	}

	/**
	 * Clears the suspicion against the filters of a packet that has not ended the
	 * connection, whether or not the broker answered it.
	 */
	void survived(Packet packet) {
		for (ManagedFilter filter : packet.filters()) {
			this.unanswered.remove(filter.filter());
			this.evidence.remove(filter.filter());
		}
	}

	/**
	 * Raises the suspicion against the filters that were unanswered when the last
	 * connection ended. Must be called after the filters in the {@link FilterBook} were
	 * told of the new connection.
	 */
	void connected() {
		this.stableAt = this.ports.windowAfter(this.ports.clock().nanoTime());
		this.evidence.putAll(this.unanswered);
		this.unanswered.clear();
		for (TopicFilter name : Set.copyOf(this.evidence.keySet())) {
			ManagedFilter filter = this.book.get(name);
			if (filter == null || filter.broker().after(FilterEvent.ABANDON) == null) {
				this.evidence.remove(name);
			}
			// A shared subscription is never given up, since it would keep taking
			// messages from its group.
			else if (this.evidence.get(name) == Evidence.FATAL && filter.wanted() == null && !name.isShared()) {
				logger.warn(
						"Session '{}': the broker ends the connection instead of unsubscribing {}, so that filter "
								+ "is forgotten. If its messages still arrive, delete the subscription at the broker",
						this.ports.session(), TopicNames.printable(name.value()));
				this.book.put(filter.on(FilterEvent.ABANDON));
				this.evidence.remove(name);
			}
		}
	}

	/**
	 * Whether a connection has left a filter unanswered that is still to be asked for.
	 */
	boolean isAnyUnanswered() {
		return !this.unanswered.isEmpty() || this.evidence.values().stream().anyMatch((each) -> each != Evidence.FATAL);
	}

	boolean includes(ManagedFilter filter) {
		return filter.wanted() == null && this.evidence.getOrDefault(filter.filter(), Evidence.CUT) != Evidence.CUT;
	}

	/**
	 * Returns why a filter must not be unsubscribed now, or {@code null} if it may be.
	 */
	@Nullable Refusal exclusion(ManagedFilter filter, long now) {
		if (!includes(filter)) {
			return null;
		}
		if (this.evidence.get(filter.filter()) == Evidence.FATAL) {
			return Refusal.forConnection(ReasonCodes.UNSPECIFIED_ERROR,
					"the broker ends the connection for it; allow the filter there, and restart the application");
		}
		return NextSteps.hasCome(this.stableAt, now) ? null : new Refusal(ReasonCodes.UNSPECIFIED_ERROR,
				"connections have ended before the broker answered for it", 1, this.stableAt);
	}

	private enum Evidence {

		CUT, SUSPECT, FATAL

	}

}
