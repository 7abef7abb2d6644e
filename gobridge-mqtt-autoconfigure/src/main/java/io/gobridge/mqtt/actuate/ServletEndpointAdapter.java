package io.gobridge.mqtt.actuate;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Sends {@link EndpointHeaders} on Spring MVC, by converting an operation's result to a
 * {@code ResponseEntity}, which Spring Boot passes on unchanged. This class is not a
 * servlet filter, since a filter would not apply to a separate management port.
 */
public final class ServletEndpointAdapter implements OperationInvokerAdvisor {

	private static final boolean SECURITY_PRESENT = ClassUtils.isPresent(
			"org.springframework.security.web.SecurityFilterChain", ServletEndpointAdapter.class.getClassLoader());

	private final BeanFactory beans;

	public ServletEndpointAdapter(BeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public OperationInvoker apply(EndpointId id, OperationType type, OperationParameters parameters,
			OperationInvoker invoker) {
		if (!id.toLowerCaseString().startsWith("mqtt")) {
			return invoker;
		}
		// Leave the result of a forwarded request as it is: the standby that has
		// forwarded the request sends the headers.
		return (context) -> (context.resolveArgument(SecurityContext.class) instanceof LeaderRequest.Remote)
				? invoker.invoke(context) : adapt(invoker.invoke(context));
	}

	private @Nullable Object adapt(@Nullable Object result) {
		if (!(result instanceof WebEndpointResponse<?> response)) {
			return result;
		}
		if (response.getBody() instanceof CsrfHeader.Recipient recipient) {
			return adapt(recipient.respond(csrfHeader()));
		}
		return (response.getBody() instanceof EndpointHeaders.Body body) ? body.toEntity(response.getStatus()) : result;
	}

	private @Nullable CsrfHeader csrfHeader() {
		if (SECURITY_PRESENT
				&& RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current) {
			return ServletCsrfLookup.find(current.getRequest(), this.beans);
		}
		return null;
	}

}
