package io.gobridge.mqtt.actuate;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.router.MqttReceiveContext;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.noop.NoopMeter;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.observation.MeterObservationHandler;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;

/**
 * Records the timers of handlers' attempts as Micrometer's
 * {@link DefaultMeterObservationHandler} does. That handler builds the identifiers of two
 * meters for each attempt, and searches the registry for them, which slows a fast route
 * down. This one remembers the meters. Thread-safe. Internal.
 */
public final class ReceiveTimers implements MeterObservationHandler<MqttReceiveContext> {

	/**
	 * How many sets of key values are remembered. A meter filter can merge any number of
	 * them into one meter, so the registry does not bound them.
	 */
	private static final int REMEMBERED = 32_768;

	private final MeterRegistry registry;

	private final DefaultMeterObservationHandler standard;

	private final boolean applies;

	/**
	 * Whether Micrometer's handler times running attempts, which depends on Spring Boot's
	 * version and properties. It is {@code null} until that handler has started an
	 * attempt.
	 */
	private volatile @Nullable Boolean timesRunning;

	/**
	 * Replaced whenever a meter is removed. A thread that has just found the removed
	 * meter then adds it to a map that is no longer used.
	 */
	private volatile Map<KeyValues, Timers> known = new ConcurrentHashMap<>();

	/**
	 * Creates the handler.
	 * @param standard Spring Boot's handler, which records to the same registry
	 * @param alone whether the application has no handler of its own for meters.
	 * Otherwise this handler stands aside
	 */
	public ReceiveTimers(MeterRegistry registry, DefaultMeterObservationHandler standard, boolean alone) {
		this.registry = registry;
		this.standard = standard;
		this.applies = alone && standard.getClass() == DefaultMeterObservationHandler.class;
	}

	@Override
	public boolean supportsContext(Observation.Context context) {
		return this.applies && context instanceof MqttReceiveContext;
	}

	@Override
	public void onStart(MqttReceiveContext context) {
		Boolean timesRunning = this.timesRunning;
		if (timesRunning == null) {
			this.standard.onStart(context);
			// Not in the constructor, since an application must also start with a mocked
			// registry.
			this.registry.config().onMeterRemoved((meter) -> this.known = new ConcurrentHashMap<>());
			this.timesRunning = context.containsKey(LongTaskTimer.Sample.class);
			return;
		}
		Timers timers = timersOf(context);
		context.put(Attempt.class,
				new Attempt(timers, timesRunning ? timers.running().start() : null, Timer.start(this.registry)));
	}

	@Override
	public void onStop(MqttReceiveContext context) {
		Attempt attempt = context.get(Attempt.class);
		if (attempt == null) {
			this.standard.onStop(context);
			return;
		}
		// A convention or filter may have changed the name or the key values since the
		// start.
		Timers timers = attempt.timers().areFor(context) ? attempt.timers() : timersOf(context);
		attempt.duration().stop(timers.ended(context.getError()));
		if (attempt.running() != null) {
			attempt.running().stop();
		}
	}

	@Override
	public void onEvent(Observation.Event event, MqttReceiveContext context) {
		this.standard.onEvent(event, context);
	}

	private Timers timersOf(Observation.Context context) {
		Map<KeyValues, Timers> known = this.known;
		Timers timers = known.get(context.getLowCardinalityKeyValues());
		if (timers == null || !timers.areFor(context)) {
			if (known.size() >= REMEMBERED) {
				known.clear();
			}
			timers = new Timers(context, known);
		}
		return timers;
	}

	private record Attempt(Timers timers, LongTaskTimer.@Nullable Sample running, Timer.Sample duration) {
	}

	/**
	 * The timers for one name and set of key values. Each is registered at its first use.
	 */
	private final class Timers {

		private final String name;

		private final KeyValues keyValues;

		private final Map<KeyValues, Timers> keptIn;

		private volatile @Nullable LongTaskTimer running;

		private volatile @Nullable Timer succeeded;

		Timers(Observation.Context context, Map<KeyValues, Timers> keptIn) {
			this.name = Objects.requireNonNull(context.getName());
			this.keyValues = context.getLowCardinalityKeyValues();
			this.keptIn = keptIn;
		}

		boolean areFor(Observation.Context context) {
			return this.keptIn == ReceiveTimers.this.known && this.name.equals(context.getName())
					&& this.keyValues.equals(context.getLowCardinalityKeyValues());
		}

		LongTaskTimer running() {
			LongTaskTimer timer = this.running;
			if (timer == null) {
				timer = ReceiveTimers.this.registry.more().longTaskTimer(this.name + ".active", tags());
				this.running = keep(timer);
			}
			return timer;
		}

		Timer ended(@Nullable Throwable error) {
			if (error != null) {
				return ReceiveTimers.this.registry.timer(this.name,
						tags().and("error", error.getClass().getSimpleName()));
			}
			Timer timer = this.succeeded;
			if (timer == null) {
				timer = ReceiveTimers.this.registry.timer(this.name, tags().and("error", KeyValue.NONE_VALUE));
				this.succeeded = keep(timer);
			}
			return timer;
		}

		/**
		 * Returns {@code null} for a meter that a filter has denied, since it may be
		 * accepted later.
		 */
		private <M extends Meter> @Nullable M keep(M meter) {
			if (meter instanceof NoopMeter) {
				return null;
			}
			this.keptIn.put(this.keyValues, this);
			return meter;
		}

		private Tags tags() {
			return Tags.of(this.keyValues.stream().map((each) -> Tag.of(each.getKey(), each.getValue())).toList());
		}

	}

}
