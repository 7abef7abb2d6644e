package io.gobridge.mqtt.actuate;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttSessionEvent;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Refuses traffic while a session cannot continue without an operator's decision, so that
 * a rolling deployment stops instead of replacing working instances with broken ones. An
 * unavailable broker is no reason: it would take down all instances at once. It also
 * refuses while a new instance has yet to show that it could take over.
 */
public final class SessionReadiness implements SmartApplicationListener {

	private final Supplier<Stream<SessionState>> states;

	private final BooleanSupplier unproven;

	private final ApplicationEventPublisher publisher;

	/**
	 * Pending checks: events arrive on several threads, and only one thread checks at a
	 * time.
	 */
	private final AtomicInteger due = new AtomicInteger();

	/**
	 * Whether the application has published a state since our last check. It may have
	 * done so while we were publishing ours: then other listeners saw the application's
	 * state last, and this one saw ours. So we publish ours again after each of the
	 * application's.
	 */
	private final AtomicBoolean said = new AtomicBoolean();

	/** The application's own state, without ours. */
	private volatile boolean accepting;

	/** Only used by the thread that checks. */
	private boolean refusing;

	public SessionReadiness(Supplier<Stream<SessionState>> states, BooleanSupplier unproven,
			ApplicationEventPublisher publisher) {
		this.unproven = unproven;
		this.states = states;
		this.publisher = publisher;
	}

	@Override
	public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
		return AvailabilityChangeEvent.class.isAssignableFrom(type) || MqttSessionEvent.class.isAssignableFrom(type);
	}

	@Override
	public void onApplicationEvent(ApplicationEvent event) {
		if (event instanceof AvailabilityChangeEvent<?> change) {
			if (change.getSource() == this || !(change.getState() instanceof ReadinessState state)) {
				return;
			}
			this.accepting = state == ReadinessState.ACCEPTING_TRAFFIC;
			this.said.set(true);
		}
		look();
	}

	/** Checks again, after a change that no event of a session tells of. */
	public void look() {
		if (this.due.getAndIncrement() != 0) {
			return;
		}
		int looks = 1;
		do {
			boolean again = this.said.getAndSet(false);
			boolean refuse = this.states.get().anyMatch(SessionReadiness::isStuck) || this.unproven.getAsBoolean();
			if (this.accepting && refuse && (again || !this.refusing)) {
				publish(ReadinessState.REFUSING_TRAFFIC);
			}
			else if (this.accepting && !refuse && this.refusing) {
				publish(ReadinessState.ACCEPTING_TRAFFIC);
			}
			this.refusing = refuse;
			looks = this.due.addAndGet(-looks);
		}
		while (looks != 0);
	}

	private static boolean isStuck(SessionState state) {
		return state == SessionState.MIGRATION_REQUIRED || state == SessionState.FAILED;
	}

	private void publish(ReadinessState state) {
		AvailabilityChangeEvent.publish(this.publisher, this, state);
	}

}
