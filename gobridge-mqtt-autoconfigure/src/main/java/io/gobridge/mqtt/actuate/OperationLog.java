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
 * Logs who has asked for each write operation of the endpoints, what it selected, and how
 * many messages that were. An operation cannot do that itself: one that asks for its
 * caller refuses requests without a body.
 */
public final class OperationLog implements OperationInvokerAdvisor, Ordered {

	private static final Logger logger = LoggerFactory.getLogger(OperationLog.class);

	/** Such a request has changed nothing, like the console's check of its access. */
	private static final Set<Integer> REFUSALS = Set.of(400, 403, 404, 413);

	/** A message's content, a token, and an address that may have a password. */
	private static final Set<String> HIDDEN = Set.of("payload", "confirm", "broker");

	/** Where the responses have their count; a discard has a backlog too. */
	private static final List<String> COUNTS = List.of("count", "total", "backlog");

	/** Around {@link LeaderForwarding}, and before an adapter changes the response. */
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

	/** Only the operation's own parameters: a request may also have an access token. */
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
