package io.gobridge.mqtt.actuate;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Sends {@link EndpointHeaders} on Spring MVC, where Spring Boot passes on a
 * {@code ResponseEntity} as it is. A servlet filter would not reach the management port.
 */
public final class ServletEndpointAdapter implements OperationInvokerAdvisor {

	@Override
	public OperationInvoker apply(EndpointId id, OperationType type, OperationParameters parameters,
			OperationInvoker invoker) {
		return id.toLowerCaseString().startsWith("mqtt") ? (context) -> adapt(invoker.invoke(context)) : invoker;
	}

	private @Nullable Object adapt(@Nullable Object result) {
		if (result instanceof WebEndpointResponse<?> response
				&& response.getBody() instanceof EndpointHeaders.Body body) {
			return body.toEntity(response.getStatus());
		}
		return result;
	}

}
