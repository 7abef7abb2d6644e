package io.gobridge.mqtt.route.result;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the elements of a handler's reactive stream as replies while the stream is
 * still running. It is used if the elements are too large to buffer until the stream
 * ends.
 *
 * @param requests the deliveries that the result belongs to
 * @param sizer estimates the bytes of an element
 * @param publisher publishes elements for the given deliveries
 */
public record ReplySink(List<MqttDelivery> requests, ToLongFunction<@Nullable Object> sizer,
		BiFunction<List<MqttDelivery>, List<?>, CompletableFuture<?>> publisher) {

	CompletableFuture<?> publish(List<?> elements) {
		return this.publisher.apply(this.requests, elements);
	}

	/**
	 * Whether a stream that has produced this many elements may still end with exactly
	 * one element for each message of the batch.
	 */
	boolean mayMatchBatch(int count) {
		return this.requests.size() > 1 && count <= this.requests.size();
	}

	/**
	 * Returns the sink for one element of a returned collection. If there is one element
	 * per request, that sink replies only to the request at the same index.
	 */
	ReplySink forElement(int index, int count) {
		return (count == this.requests.size())
				? new ReplySink(List.of(this.requests.get(index)), this.sizer, this.publisher)
				: nested(UnaryOperator.identity());
	}

	/**
	 * Returns a sink for a result that is nested in another result. The new sink applies
	 * {@code mapper} to the elements, and publishes them as replies to all requests of
	 * this sink. It does not match elements to requests by index.
	 */
	ReplySink nested(UnaryOperator<List<?>> mapper) {
		return new ReplySink(this.requests, this.sizer, (origin, elements) -> publish(mapper.apply(elements)));
	}

	ReplySink mapping(UnaryOperator<List<?>> mapper) {
		return new ReplySink(this.requests, this.sizer,
				(origin, elements) -> this.publisher.apply(origin, mapper.apply(elements)));
	}

}
