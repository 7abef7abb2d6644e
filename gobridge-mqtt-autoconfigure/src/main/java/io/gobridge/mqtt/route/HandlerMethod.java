package io.gobridge.mqtt.route;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.method.HandlerConstraints;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.KotlinDefaults;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.method.RetryAnnotations;
import io.gobridge.mqtt.route.method.SuspendingFunction;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.route.result.ReturnValues;
import io.gobridge.mqtt.transaction.DeclaredTransaction;
import io.gobridge.mqtt.transaction.FailureNotes;
import io.gobridge.mqtt.transaction.TransactionAdvice;
import jakarta.validation.Validator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.messaging.Message;
import org.springframework.util.ClassUtils;
import org.springframework.validation.annotation.Validated;

/**
 * A method of a bean and the sources of its arguments. A call needs no lookups, and
 * creates a message or a map of headers only if a parameter needs it.
 */
final class HandlerMethod {

	private static final Logger logger = LoggerFactory.getLogger(HandlerMethod.class);

	private static final boolean VALIDATION_PRESENT = ClassUtils.isPresent("jakarta.validation.Validator",
			HandlerMethod.class.getClassLoader());

	private final MethodTarget target;

	private final HandlerArgument[] arguments;

	private final @Nullable HandlerConstraints constraints;

	private final boolean batch;

	private final boolean suspending;

	private final @Nullable Class<?> payloadType;

	private final int payloadIndex;

	private final RouteContent content;

	private final @Nullable String userProperty;

	private final @Nullable DeclaredTransaction transaction;

	private final boolean readOnly;

	private final @Nullable KotlinDefaults defaults;

	private HandlerMethod(MethodTarget target, HandlerArgument[] arguments, @Nullable HandlerConstraints constraints,
			boolean batch, HandlerArguments chosen) {
		this.target = target;
		this.arguments = arguments;
		this.constraints = constraints;
		this.batch = batch;
		this.suspending = target.isSuspending();
		this.payloadType = chosen.payloadType();
		this.payloadIndex = chosen.payloadIndex();
		this.content = chosen.content();
		this.userProperty = chosen.userProperty();
		this.transaction = DeclaredTransaction.of(target.bean(), target.declared(), target.type());
		this.readOnly = DeclaredTransaction.isReadOnly(target.bean(), target.declared(), target.type());
		this.defaults = batch ? null : KotlinDefaults.of(target);
	}

	/** Not for a route that de-duplicates, where every exception rolls back. */
	void warnIfFailureCommits() {
		List<String> committing = (this.transaction != null) ? committingExceptions(this.transaction) : List.of();
		if (!committing.isEmpty()) {
			logger
				.warn("MQTT route {} commits its transaction when it throws a checked exception {}, and again on every "
						+ "retry. Set @Transactional(rollbackFor = Exception.class), or rollbackOn with Jakarta's annotation",
						this.target.description(), committing);
		}
	}

	/**
	 * For a route that begins the transaction, and never sees an attempt that a proxy
	 * repeats. Only the handler's own transaction advice can then mark it for a rollback.
	 */
	void warnIfRetryCommits() {
		if (this.transaction == null || !committingExceptions(this.transaction).isEmpty()) {
			RetryAnnotations.find(this.target)
				.ifPresent((retry) -> logger
					.warn("MQTT route {} has {}, which repeats the handler inside the transaction "
							+ "of deduplicateBy or transactionSize, so the rows of a failed attempt commit too. Set "
							+ "@Transactional(rollbackFor = Exception.class) on the handler, or remove {} and use the route's "
							+ "own retries (route.retry.max-retries)", this.target.description(), retry, retry));
		}
	}

	private List<String> committingExceptions(DeclaredTransaction transaction) {
		// Kotlin throws checked exceptions without declaring them.
		List<Class<?>> thrown = KotlinDetector.isKotlinType(this.target.type()) ? List.of(Exception.class)
				: List.of(this.target.declared().getExceptionTypes());
		return thrown.stream().filter(transaction::commitsByDefault).map(Class::getName).toList();
	}

	/**
	 * Analyzes a method.
	 * @param target the method
	 * @param ackMode who settles
	 * @param settings the converters and other components for the call
	 * @param templates the templates of the route
	 * @param content what the route says about its payloads
	 * @param batch whether it takes lists, with one element per message
	 * @return the method with its arguments
	 * @throws InvalidHandlerException if the method cannot be a handler
	 */
	static HandlerMethod of(MethodTarget target, AckMode ackMode, HandlerMethodSettings settings,
			RouteTemplates templates, RouteContent content, boolean batch) {
		MethodParameter[] parameters = target.parameters();
		if (VALIDATION_PRESENT && HandlerConstraints.lacksProvider(settings.validator())) {
			settings = settings.withoutValidator();
		}
		Validator validator = VALIDATION_PRESENT ? HandlerConstraints.unwrap(settings.validator()) : null;
		HandlerArguments chosen = new HandlerArguments(ackMode, settings, templates, content, validator != null);
		HandlerArgument[] arguments = chosen.of(parameters, batch, target.description());
		requireAcknowledgment(ackMode, parameters);
		HandlerConstraints constraints = null;
		if (validator != null) {
			constraints = HandlerConstraints.of(validator, target);
		}
		else if (AnnotatedElementUtils.hasAnnotation(target.declared(), Validated.class)
				|| AnnotatedElementUtils.hasAnnotation(target.type(), Validated.class)) {
			throw new InvalidHandlerException("the class or the method is @Validated, but there is no Bean Validation",
					"Add spring-boot-starter-validation, or remove the annotation.");
		}
		target.invocable().trySetAccessible();
		return new HandlerMethod(target, arguments, constraints, batch, chosen);
	}

	// There is no other way for a method to settle.
	private static void requireAcknowledgment(AckMode ackMode, MethodParameter[] parameters) {
		if (ackMode == AckMode.MANUAL && Arrays.stream(parameters)
			.noneMatch((parameter) -> parameter.getParameterType() == Acknowledgment.class)) {
			throw new InvalidHandlerException(
					"ackMode is MANUAL, but the method has no Acknowledgment to settle with, so nothing would ever"
							+ " be acknowledged",
					"Add a parameter of type Acknowledgment, or remove ackMode.");
		}
	}

	MethodTarget target() {
		return this.target;
	}

	/** The payload among the arguments of a call, if a parameter takes it. */
	@Nullable Object payload(@Nullable Object[] values) {
		Object value = (this.payloadIndex >= 0) ? values[this.payloadIndex] : null;
		if (value instanceof Optional<?> optional) {
			return optional.orElse(null);
		}
		return (value instanceof Message<?> message) ? message.getPayload() : value;
	}

	/** Whether a call passes {@code null} for the payload. */
	boolean lacksPayload(@Nullable Object[] values) {
		return this.payloadIndex >= 0 && values[this.payloadIndex] == null;
	}

	/** Tells the failures of its own read-only transaction from a read-only server. */
	@Nullable CompletionStage<?> watch(@Nullable CompletionStage<?> work) {
		return (this.readOnly && work != null) ? FailureNotes.declared(ReturnValues.resolve(work)) : work;
	}

	@Nullable DeclaredTransaction transaction() {
		return this.transaction;
	}

	/**
	 * Whether every failure of a call rolls back its declared transaction. A result, such
	 * as a future or a reply, can still fail after the commit.
	 */
	boolean isUndoneByFailure() {
		return this.transaction != null && this.target.declared().getReturnType() == void.class
				&& committingExceptions(this.transaction).isEmpty()
				&& TransactionAdvice.of(this.target.bean(), this.target.declared(), this.target.type())
					.stream()
					.noneMatch(TransactionAdvice::exemptsAnException);
	}

	/** @see HandlerArguments#payloadType() */
	@Nullable Class<?> payloadType() {
		return this.payloadType;
	}

	/** @see HandlerArguments#userProperty() */
	@Nullable String userProperty() {
		return this.userProperty;
	}

	/**
	 * Reads the arguments from a delivery, or one element of each in a batch.
	 * @param delivery the delivery
	 * @param acknowledgment settles it
	 * @return the values in the order of the parameters
	 * @throws Exception if a value is missing or invalid
	 */
	@Nullable Object[] read(MqttDelivery delivery, Acknowledgment acknowledgment) throws Exception {
		return read(delivery, acknowledgment, null);
	}

	/** Reads the arguments for a caller that needs the inflated payload too. */
	@Nullable Object[] read(HandlerInvocation invocation) throws Exception {
		return read(invocation.delivery(), invocation.acknowledgment(), invocation);
	}

	private @Nullable Object[] read(MqttDelivery delivery, Acknowledgment acknowledgment,
			@Nullable HandlerInvocation given) throws Exception {
		HandlerInvocation invocation = given;
		@Nullable Object[] values = new @Nullable Object[this.arguments.length];
		for (int i = 0; i < values.length; i++) {
			if (given == null && this.arguments[i] instanceof HandlerArgument.OfDelivery argument) {
				values[i] = argument.resolve(delivery);
				continue;
			}
			if (invocation == null) {
				invocation = new HandlerInvocation(delivery, acknowledgment, this.content);
			}
			values[i] = this.arguments[i].resolve(invocation);
		}
		if (this.constraints != null) {
			@Nullable Object[] all = this.suspending ? Arrays.copyOf(values, values.length + 1) : values;
			List<String> violations = this.constraints.validate(this.batch ? eachAlone(all) : all);
			if (!violations.isEmpty()) {
				throw new PayloadValidationException("its handler", violations);
			}
		}
		return values;
	}

	private static @Nullable Object[] eachAlone(@Nullable Object[] values) {
		return Arrays.stream(values).map(Collections::singletonList).toArray();
	}

	@Nullable Object invoke(@Nullable Object[] values) throws Exception {
		Object bean = this.target.bean();
		Method method = this.target.invocable();
		if (this.suspending) {
			return SuspendingFunction.call(method, bean, values);
		}
		try {
			return (this.defaults != null && this.defaults.areNeeded(values)) ? this.defaults.invoke(bean, values)
					: method.invoke(bean, values);
		}
		catch (InvocationTargetException ex) {
			Throwable cause = ex.getTargetException();
			if (cause instanceof Exception exception) {
				throw exception;
			}
			if (cause instanceof Error error) {
				throw error;
			}
			throw new UndeclaredThrowableException(cause);
		}
	}

}
