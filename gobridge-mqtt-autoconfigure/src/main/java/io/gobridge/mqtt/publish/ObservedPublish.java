package io.gobridge.mqtt.publish;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.message.UserProperties;
import io.micrometer.observation.Observation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One observed publish.
 */
final class ObservedPublish implements PublishWatch {

	private static final Logger logger = LoggerFactory.getLogger(ObservedPublish.class);

	/** An observation with a timer takes about 1.5 KiB, and a span adds to that. */
	private static final int OBSERVATION_BYTES = 2560;

	private final Observation observation;

	private final MqttPublishContext context;

	private final CallerContext caller;

	private final int handledBytes;

	private final AtomicBoolean ended = new AtomicBoolean();

	/**
	 * Follows a started observation.
	 * @param handledBytes the size of the inbound payload that its parent refers to
	 */
	ObservedPublish(Observation observation, MqttPublishContext context, CallerContext caller, int handledBytes) {
		this.handledBytes = handledBytes;
		this.observation = observation;
		this.context = context;
		this.caller = caller;
	}

	@Override
	public UserProperties userProperties(UserProperties own) {
		return this.context.trace().addedTo(own);
	}

	@Override
	public void ended(@Nullable PublishResult result, @Nullable Throwable failure) {
		if (!this.ended.compareAndSet(false, true)) {
			return;
		}
		try {
			this.context.ended(result);
			if (failure != null) {
				this.observation.error(failure);
			}
			this.observation.stop();
		}
		catch (RuntimeException ex) {
			logger.warn("The observation of a publish could not be stopped", ex);
		}
	}

	@Override
	public long memorySize() {
		return OBSERVATION_BYTES + (long) this.handledBytes;
	}

	@Override
	public PublishWatch endEarly() {
		ended(null, null);
		return this.caller::run;
	}

	@Override
	public void follow(CompletableFuture<PublishResult> future) {
		future.whenComplete(this::ended);
	}

	@Override
	public void inContext(Runnable completion) {
		this.caller.run(completion);
	}

}
