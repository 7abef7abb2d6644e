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
 * Finds the unwanted filters for which the broker ends the connection, so that their
 * UNSUBSCRIBE does not stop the session forever. A filter is a suspect if a second
 * connection ends while it is unanswered. Since that may have another cause, it is then
 * unsubscribed alone, on a connection that has lasted a grace window. Only if that one
 * ends too is the filter given up.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class SuspectFilters {

	private static final Logger logger = LoggerFactory.getLogger(FilterReconciler.class);

	private final ReconcilePorts ports;

	private final FilterBook book;

	/** What is known against each filter since its last answer. */
	private final Map<TopicFilter, Evidence> evidence = new HashMap<>();

	/** What would be known if the connection ended now. */
	private final Map<TopicFilter, Evidence> unanswered = new HashMap<>();

	private long stableAt;

	SuspectFilters(ReconcilePorts ports, FilterBook book) {
		this.ports = ports;
		this.book = book;
	}

	void sent(Packet packet) {
		for (ManagedFilter filter : packet.filters()) {
			if (!packet.subscribe() && filter.broker() == BrokerState.UNPROVEN) {
				// The broker has answered an UNSUBSCRIBE for it before.
				continue;
			}
			Evidence repeated = (!packet.subscribe() && includes(filter)) ? Evidence.FATAL : Evidence.SUSPECT;
			this.unanswered.put(filter.filter(), this.evidence.containsKey(filter.filter()) ? repeated : Evidence.CUT);
		}
	}

	/** The connection has outlasted a packet, whether or not it was answered. */
	void survived(Packet packet) {
		for (ManagedFilter filter : packet.filters()) {
			this.unanswered.remove(filter.filter());
			this.evidence.remove(filter.filter());
		}
	}

	/** Call it once the filters in the book know of the new connection. */
	void connected() {
		this.stableAt = this.ports.windowAfter(this.ports.clock().nanoTime());
		this.evidence.putAll(this.unanswered);
		this.unanswered.clear();
		for (TopicFilter name : Set.copyOf(this.evidence.keySet())) {
			ManagedFilter filter = this.book.get(name);
			if (filter == null || filter.broker().after(FilterEvent.ABANDON) == null) {
				this.evidence.remove(name);
			}
			// A forgotten shared subscription would take messages from its group.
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

	boolean includes(ManagedFilter filter) {
		return filter.wanted() == null && this.evidence.getOrDefault(filter.filter(), Evidence.CUT) != Evidence.CUT;
	}

	/** Why a filter must not be unsubscribed now. */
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
