package io.gobridge.mqtt.route.method;

import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import java.util.List;

import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;

import io.gobridge.mqtt.message.Acknowledgment;

/**
 * A list parameter of a batch handler, presented as a parameter of its element type. So
 * an element can have any type that a parameter of a single-message handler can have.
 */
public final class BatchParameter extends MethodParameter {

	private final MethodParameter list;

	private final ResolvableType element;

	private BatchParameter(MethodParameter list, ResolvableType element) {
		super(list);
		this.list = list;
		this.element = element;
	}

	private BatchParameter(BatchParameter original) {
		super(original);
		this.list = original.list;
		this.element = original.element;
	}

	/**
	 * Returns the parameter for the elements of a list.
	 * @param parameter the parameter of a batch handler
	 * @return the parameter for one element
	 * @throws InvalidHandlerException if it is not a list, or its elements are not
	 * available in a batch
	 */
	public static BatchParameter of(MethodParameter parameter) {
		Class<?> type = parameter.getParameterType();
		if (!Iterable.class.isAssignableFrom(type) || !type.isAssignableFrom(List.class)) {
			throw new InvalidHandlerException("a batch route passes lists, with one element per message",
					"Declare it as a List, or remove batchSize and batchTimeout to get single messages.");
		}
		ResolvableType element = ResolvableType.forMethodParameter(parameter).getGeneric(0);
		if (element.toClass() == Acknowledgment.class) {
			throw new InvalidHandlerException("a batch is settled as a whole, when its handler has finished",
					"Throw an MqttBatchException to say which message has failed, and remove the parameter.");
		}
		return new BatchParameter(parameter, element);
	}

	@Override
	public Class<?> getParameterType() {
		return this.element.resolve(Object.class);
	}

	@Override
	public Type getGenericParameterType() {
		return this.element.getType();
	}

	@Override
	public Class<?> getContainingClass() {
		return this.list.getContainingClass();
	}

	@Override
	public Annotation[] getParameterAnnotations() {
		return this.list.getParameterAnnotations();
	}

	@Override
	public BatchParameter clone() {
		return new BatchParameter(this);
	}

}
