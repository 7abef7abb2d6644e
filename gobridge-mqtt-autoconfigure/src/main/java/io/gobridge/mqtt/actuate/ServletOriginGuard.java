package io.gobridge.mqtt.actuate;

import java.util.Collections;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.http.HttpHeaders;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Refuses cross-origin writes to the endpoints on Spring MVC and Jersey, by the rules of
 * {@link WriteRequest}.
 */
public final class ServletOriginGuard implements OperationInvokerAdvisor {

	@Override
	public OperationInvoker apply(EndpointId id, OperationType type, OperationParameters parameters,
			OperationInvoker invoker) {
		if (type == OperationType.READ || !ExposedEndpoints.OPERATED.contains(id.toLowerCaseString())) {
			return invoker;
		}
		return (context) -> isRefused() ? Responses.message(Responses.FORBIDDEN, WriteRequest.REFUSAL)
				: invoker.invoke(context);
	}

	private static boolean isRefused() {
		if (!(RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current)) {
			return false;
		}
		HttpServletRequest request = current.getRequest();
		HttpServletResponse response = current.getResponse();
		HttpHeaders headers = new HttpHeaders();
		for (String name : Collections.list(request.getHeaderNames())) {
			headers.put(name, Collections.list(request.getHeaders(name)));
		}
		return new WriteRequest(sentMethod(request), headers, request.getServerName() + ":" + request.getServerPort(),
				(response != null) ? response.getHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN) : null)
			.isRefused();
	}

	/**
	 * Returns the HTTP method that the client really sent. A servlet filter may have
	 * replaced the POST of a form by the value of its field {@code _method}.
	 */
	private static String sentMethod(HttpServletRequest request) {
		ServletRequest sent = request;
		while (sent instanceof ServletRequestWrapper wrapper) {
			sent = wrapper.getRequest();
		}
		return ((sent instanceof HttpServletRequest http) ? http : request).getMethod();
	}

}
