package io.gobridge.mqtt.engine;

import io.gobridge.mqtt.message.DeliveryContext;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the delivery that a thread is working on by Micrometer's context propagation:
 * to wrapped executors and through Reactor operators.
 */
public final class DeliveryContextAccessor implements ThreadLocalAccessor<DeliveryContext> {

	public static final String KEY = "gobridge.mqtt.delivery";

	@Override
	public Object key() {
		return KEY;
	}

	@Override
	public @Nullable DeliveryContext getValue() {
		return DeliveryContext.current();
	}

	@Override
	public void setValue(DeliveryContext value) {
		DeliveryContext.open(value);
	}

	@Override
	public void setValue() {
		DeliveryContext.open(null);
	}

	@Override
	public void restore(DeliveryContext previous) {
		DeliveryContext.close();
	}

	@Override
	public void restore() {
		DeliveryContext.close();
	}

}
