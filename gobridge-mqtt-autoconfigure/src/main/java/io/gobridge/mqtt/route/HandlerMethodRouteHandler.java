package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.transaction.DeclaredTransaction;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;

/**
 * Invokes a method of a bean with each delivery.
 */
record HandlerMethodRouteHandler(HandlerMethod method, ReturnValueHandler result,
		String description) implements MqttRouteHandler, StagedHandler {

	/**
	 * Creates the handler for a method.
	 * @param batch whether it takes lists, with one element per message
	 * @throws InvalidRouteException if the method cannot be a handler
	 */
	static MqttRouteHandler create(MethodTarget target, AckMode ackMode, HandlerMethodSettings settings,
			RouteTemplates templates, RouteContent content, boolean batch) {
		try {
			HandlerMethod method = HandlerMethod.of(target, ackMode, settings, templates, content, batch);
			ReturnValueHandler result = new ReturnValueHandler(target, settings.replyPublisher(), templates, batch);
			return batch ? new Batch(method, result, target.description())
					: new HandlerMethodRouteHandler(method, result, target.description());
		}
		catch (InvalidHandlerException ex) {
			throw InvalidRouteException.of(target.description(), ex);
		}
	}

	@Override
	public @Nullable CompletionStage<?> handle(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		return call(delivery, this.method.read(delivery, acknowledgment));
	}

	@Override
	public List<HandlerMethod> methods() {
		return List.of(this.method);
	}

	@Override
	public @Nullable Class<?> payloadType() {
		return this.method.payloadType();
	}

	@Override
	public Input prepare(HandlerInvocation invocation) throws Exception {
		MqttDelivery delivery = invocation.delivery();
		@Nullable Object[] values = this.method.read(invocation);
		return Input.of(this.method, this.method.payload(values), () -> call(delivery, values));
	}

	private @Nullable CompletionStage<?> call(MqttDelivery delivery, @Nullable Object[] values) throws Exception {
		if (!this.method.lacksPayload(values)) {
			return invoke(delivery, values);
		}
		try {
			CompletionStage<?> stage = invoke(delivery, values);
			return (stage != null) ? ReturnValues.resolve(stage)
				.exceptionallyCompose((failure) -> CompletableFuture
					.failedFuture(Objects.requireNonNullElse(emptyPayloadFailure(failure), failure))) : null;
		}
		catch (Exception ex) {
			throw Objects.requireNonNullElse(emptyPayloadFailure(ex), ex);
		}
	}

	/** A handler that did not expect {@code null} would fail on every retry. */
	private static @Nullable MqttConversionException emptyPayloadFailure(Throwable failure) {
		if (!(NestedExceptionUtils.getMostSpecificCause(failure) instanceof NullPointerException cause)) {
			return null;
		}
		StackTraceElement[] stack = cause.getStackTrace();
		return ValueFreeText
			.mark(new MqttConversionException("The handler got null for an empty payload or JSON null, and threw a "
					+ "NullPointerException" + ((stack.length > 0) ? " at " + stack[0] : "")
					+ ". Check for null or take an Optional: an empty payload also deletes a retained message. "
					+ "If it stands for a value, as in Protocol Buffers, add @Payload so that your MessageConverter reads it",
					cause));
	}

	private @Nullable CompletionStage<?> invoke(MqttDelivery delivery, @Nullable Object[] values) throws Exception {
		Object value = this.method.invoke(values);
		return (value != null) ? this.method.watch(this.result.handle(List.of(delivery), value)) : null;
	}

	@Override
	public String toString() {
		return this.description;
	}

	/** Invokes the method with one list for each parameter. */
	private record Batch(HandlerMethod method, ReturnValueHandler result,
			String description) implements BatchRouteHandler, StagedHandler {

		@Override
		public List<HandlerMethod> methods() {
			return List.of(this.method);
		}

		@Override
		public @Nullable Class<?> payloadType() {
			return this.method.payloadType();
		}

		@Override
		public Input prepare(HandlerInvocation invocation) throws Exception {
			Row row = new Row(invocation.delivery(), this.method.read(invocation));
			return new Input(this.method, this.method.payload(row.values), row);
		}

		@Override
		public Row read(MqttDelivery delivery) throws Exception {
			return new Row(delivery, this.method.read(delivery, Settled.INSTANCE));
		}

		@Override
		public @Nullable CompletionStage<?> handle(List<Object> elements) throws Exception {
			List<Row> rows = elements.stream().map(Row.class::cast).toList();
			Row first = rows.get(0);
			@Nullable Object[] lists = new @Nullable Object[first.values.length];
			for (int i = 0; i < lists.length; i++) {
				List<@Nullable Object> list = new ArrayList<>(rows.size());
				for (Row row : rows) {
					list.add(row.values[i]);
				}
				lists[i] = Collections.unmodifiableList(list);
			}
			Object value = this.method.invoke(lists);
			return (value != null)
					? this.method.watch(this.result.handle(rows.stream().map(Row::delivery).toList(), value)) : null;
		}

		@Override
		public boolean publishesResults() {
			return this.result.hasSendTo();
		}

		@Override
		public @Nullable DeclaredTransaction transaction() {
			return this.method.transaction();
		}

		@Override
		public boolean isUndoneByFailure() {
			return this.method.isUndoneByFailure();
		}

		@Override
		public String toString() {
			return this.description;
		}

	}

	/**
	 * The elements that one message adds to the lists.
	 */
	private record Row(MqttDelivery delivery, @Nullable Object[] values) {
	}

}
