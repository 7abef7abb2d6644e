package io.gobridge.mqtt.session.lifecycle;

import java.util.function.DoubleSupplier;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

/**
 * Sessions without a thread of their own, for tests of what works together with them.
 */
public final class SteppedSession {

	private SteppedSession() {
	}

	/**
	 * Creates a session that is stopped and publishes nothing.
	 * @param settings what to connect to and how
	 * @param connector dials
	 * @param inbound takes the messages
	 * @param reconciler keeps the subscriptions
	 * @param clock the time
	 * @param loop the session thread
	 * @param random the jitter
	 * @return the session
	 */
	public static ManagedSession of(SessionSettings settings, BrokerConnector connector, InboundFlow inbound,
			Reconciler reconciler, SessionClock clock, SessionLoop loop, DoubleSupplier random) {
		return of(settings, connector, inbound, SessionHistory.NONE, reconciler, clock, loop, random);
	}

	/**
	 * Creates a session that remembers, is stopped and publishes nothing.
	 * @param settings what to connect to and how
	 * @param connector dials
	 * @param inbound takes the messages
	 * @param history what is remembered across processes
	 * @param reconciler keeps the subscriptions
	 * @param clock the time
	 * @param loop the session thread
	 * @param random the jitter
	 * @return the session
	 */
	public static ManagedSession of(SessionSettings settings, BrokerConnector connector, InboundFlow inbound,
			SessionHistory history, Reconciler reconciler, SessionClock clock, SessionLoop loop,
			DoubleSupplier random) {
		return new ManagedSession(
				new SessionHandle(new Degradations(settings.name(), clock).newOwner(), SessionLeadership.NONE),
				settings, connector, new PacketIdentifiers(), inbound, new NoPublishes(), history, reconciler, clock,
				loop, (event) -> {
				}, Runnable::run, Runnable::run, random);
	}

	private static final class NoPublishes implements OutboundFlow {

		@Override
		public void opened(ConnectionEpoch epoch) {
		}

		@Override
		public void answered(ConnectionListener.PublishAnswer kind, int packetId, int reasonCode,
				@Nullable String reasonString) {
		}

		@Override
		public void writable() {
		}

		@Override
		public void retired(ConnectionEpoch epoch) {
		}

		@Override
		public void quiesce() {
		}

		@Override
		public boolean isIdle() {
			return true;
		}

		@Override
		public void stop() {
		}

	}

}
