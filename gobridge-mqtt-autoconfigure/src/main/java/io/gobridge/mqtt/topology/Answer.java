package io.gobridge.mqtt.topology;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the entries of one round of calls to the providers. */
final class Answer {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	final Map<String, MqttRouteDefinitionBuilder> routes = new LinkedHashMap<>();

	/** Why each of the other entries is invalid, by its id. */
	final Map<String, Cause> invalid = new LinkedHashMap<>();

	/** Adds the entries of a provider. After a failure, the answer is incomplete. */
	void ask(MqttTopologyProvider provider) throws Exception {
		try (Call call = new Call(ClassNames.ofInstance(provider))) {
			provider.provide(call);
		}
	}

	private final class Call implements MqttTopology, AutoCloseable {

		private final String provider;

		private boolean returned;

		private boolean warned;

		Call(String provider) {
			this.provider = provider;
		}

		@Override
		public void route(@Nullable String id, Consumer<MqttRouteDefinitionBuilder> route) {
			String key = Objects.requireNonNullElse(id, "");
			MqttRouteDefinitionBuilder builder = MqttRouteDefinition.builder(key);
			add(key, builder, key.isBlank() ? new Cause("it has no id", null) : fill(builder, route));
		}

		private static @Nullable Cause fill(MqttRouteDefinitionBuilder builder,
				Consumer<MqttRouteDefinitionBuilder> route) {
			try {
				route.accept(builder);
				return null;
			}
			catch (Throwable ex) {
				logger.debug("The callback of a provided route has failed", ex);
				return Cause.of("its callback threw", ex);
			}
		}

		private synchronized void add(String id, MqttRouteDefinitionBuilder builder, @Nullable Cause failure) {
			if (this.returned) {
				throw tooLate();
			}
			if (!id.isBlank() && (Answer.this.routes.remove(id) != null || Answer.this.invalid.containsKey(id))) {
				// Neither wins, since the order of rows may differ between instances.
				Answer.this.invalid.put(id, new Cause("the providers declare its id more than once", null));
			}
			else if (failure != null) {
				Answer.this.invalid.put(id, failure);
			}
			else {
				Answer.this.routes.put(id, builder);
			}
		}

		private IllegalStateException tooLate() {
			String text = "The provider " + this.provider + " declares a route after its call has returned, so "
					+ "the route is not in the answer. Wait for the data inside provide()";
			if (!this.warned) {
				// An asynchronous caller may swallow the exception.
				this.warned = true;
				logger.warn(text);
			}
			return ValueFreeText.mark(new IllegalStateException(text));
		}

		@Override
		public synchronized void close() {
			this.returned = true;
		}

	}

}
