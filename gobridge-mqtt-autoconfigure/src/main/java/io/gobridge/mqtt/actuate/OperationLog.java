package io.gobridge.mqtt.actuate;

import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.Ordered;

/**
 * Logs each write operation of the endpoints, with its user, its arguments and the number
 * of messages affected. An operation cannot log its user itself: if it declared a
 * parameter for the caller, Spring Boot would refuse requests without a body.
 */
public final class OperationLog implements OperationInvokerAdvisor, Ordered {

	private static final Logger logger = LoggerFactory.getLogger(OperationLog.class);

	/**
	 * Requests that end with one of these HTTP statuses are not logged, because they have
	 * changed nothing. The console deliberately sends a request that is refused, in order
	 * to check the user's access.
	 */
	private static final Set<Integer> REFUSALS = Set.of(400, 403, 404, 413);

	/**
	 * The fields whose values are not logged: a message's content, a confirmation token,
	 * and a broker address, which may contain a password.
	 */
	private static final Set<String> HIDDEN = Set.of("payload", "confirm", "broker");

	/**
	 * The response fields that may hold the number of affected messages. The first field
	 * that a response has is used. The order matters, because the response to a discard
	 * has both {@code count} and {@code backlog}.
	 */
	private static final List<String> COUNTS = List.of("count", "total", "backlog");

	/**
	 * Places this advisor outside {@link LeaderForwarding} and inside the web adapter, so
	 * that it sees each response before the adapter converts it.
	 */
	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE + 1;
	}

	@Override
	public OperationInvoker apply(EndpointId id, OperationType type, OperationParameters parameters,
			OperationInvoker invoker) {
		if (type == OperationType.READ || !ExposedEndpoints.OPERATED.contains(id.toLowerCaseString())) {
			return invoker;
		}
		return (context) -> {
			Object result = invoker.invoke(context);
			if (result instanceof WebEndpointResponse<?> response && !REFUSALS.contains(response.getStatus())) {
				logger.info("{} sent {} {}: status {}{}", user(context),
						(type == OperationType.DELETE) ? "DELETE" : "POST",
						selection(id, parameters, context.getArguments()), response.getStatus(),
						count(response, context.getArguments()));
			}
			return result;
		};
	}

	private static String user(InvocationContext context) {
		SecurityContext security = context.resolveArgument(SecurityContext.class);
		Principal principal = (security != null) ? security.getPrincipal() : null;
		return (principal != null) ? "User " + TopicNames.printable(String.valueOf(principal.getName()))
				: "An anonymous user";
	}

	/**
	 * Formats the path and fields of a request. Only the parameters that the operation
	 * declares are included, since the request may also carry an access token.
	 */
	private static String selection(EndpointId id, OperationParameters parameters, Map<String, Object> arguments) {
		StringJoiner path = new StringJoiner("/").add(id.toLowerCaseString());
		StringJoiner fields = new StringJoiner(", ", " with ", "").setEmptyValue("");
		for (OperationParameter parameter : parameters) {
			String name = parameter.getName();
			Object value = arguments.get(name);
			if (value != null && parameter.getAnnotation(Selector.class) != null) {
				path.add(value.toString());
			}
			else if (value != null) {
				fields.add(name + "=" + (HIDDEN.contains(name) ? "(hidden)" : TopicNames.printable(value.toString())));
			}
		}
		return TopicNames.printable(path.toString()) + fields;
	}

	private static String count(WebEndpointResponse<?> response, Map<String, Object> arguments) {
		Object count = reportedCount(response.getBody());
		boolean single = arguments.get("message") != null
				|| (arguments.containsKey("id") && !arguments.containsKey("session"));
		if (count == null && single && response.getStatus() < Responses.CONFLICT) {
			count = 1;
		}
		return (count != null) ? ", count " + count : "";
	}

	private static @Nullable Object reportedCount(@Nullable Object body) {
		Stream<?> counts = (body instanceof Map<?, ?> fields) ? COUNTS.stream().map(fields::get) : Stream.empty();
		return counts.filter(Objects::nonNull).findFirst().orElse(null);
	}

}
