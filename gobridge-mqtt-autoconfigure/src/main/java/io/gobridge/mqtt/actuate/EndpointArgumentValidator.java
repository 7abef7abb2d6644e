package io.gobridge.mqtt.actuate;

import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.invoke.MissingParametersException;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import org.springframework.boot.actuate.endpoint.invoke.ParameterMappingException;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Validates the arguments of an endpoint's write and delete operations, on any web stack.
 * Spring Boot ignores unknown fields and converts empty ones to {@code null}, which would
 * turn a mistyped filter into no filter. A read only warns, since clients add parameters
 * to bypass caches.
 */
public final class EndpointArgumentValidator implements OperationInvokerAdvisor {

	private static final Logger logger = LoggerFactory.getLogger(EndpointArgumentValidator.class);

	/** Request parameters meant for web filters. */
	private static final Set<String> IGNORED = Set.of("_csrf", "_method", "access_token");

	/**
	 * A wrong confirmation is answered with the right one, and a payload may be empty.
	 */
	private static final Set<String> MAY_BE_EMPTY = Set.of("confirm", "payload");

	private final EndpointId endpoint;

	public EndpointArgumentValidator(String endpoint) {
		this.endpoint = EndpointId.of(endpoint);
	}

	@Override
	public OperationInvoker apply(EndpointId id, OperationType type, OperationParameters parameters,
			OperationInvoker invoker) {
		if (!this.endpoint.equals(id)) {
			return invoker;
		}
		List<OperationParameter> known = parameters.stream()
			.filter((parameter) -> parameter.getType() != SecurityContext.class)
			.toList();
		if (type == OperationType.READ) {
			return fields(known).isEmpty() ? invoker : (context) -> read(invoker, context, known);
		}
		return (context) -> invoke(invoker, context, known);
	}

	private @Nullable Object read(OperationInvoker invoker, InvocationContext context, List<OperationParameter> known) {
		Object result = invoker.invoke(context);
		List<String> ignored = context.getArguments()
			.entrySet()
			.stream()
			.filter((argument) -> !IGNORED.contains(argument.getKey()) && !"_".equals(argument.getKey()))
			.filter((argument) -> known.stream().noneMatch((parameter) -> receives(parameter, argument)))
			.map((argument) -> argument.getKey().replaceAll("[^ -~]", "?"))
			.sorted()
			.toList();
		if (ignored.isEmpty()) {
			return result;
		}
		String warning = "Ignored the unknown or empty parameters " + ignored + "; use " + fields(known);
		if (result instanceof WebEndpointResponse<?> response && response.getBody() instanceof Map<?, ?> page) {
			Map<Object, @Nullable Object> body = new LinkedHashMap<>();
			body.put("warning", warning);
			body.putAll(page);
			return new WebEndpointResponse<>(body, response.getStatus());
		}
		// An export has no place for it.
		logger.warn("Endpoint '{}': {}", this.endpoint, warning);
		return result;
	}

	private static boolean receives(OperationParameter parameter, Map.Entry<String, Object> argument) {
		return parameter.getName().equals(argument.getKey())
				&& (parameter.getType() == String.class || !Objects.toString(argument.getValue(), "").isBlank());
	}

	private static List<String> fields(List<OperationParameter> known) {
		return known.stream()
			.filter((parameter) -> parameter.getAnnotation(Selector.class) == null)
			.map(OperationParameter::getName)
			.toList();
	}

	private static @Nullable Object invoke(OperationInvoker invoker, InvocationContext context,
			List<OperationParameter> known) {
		Map<String, Object> arguments = context.getArguments();
		for (String name : arguments.keySet()) {
			String problem = IGNORED.contains(name) ? null : problem(name, arguments, known);
			if (problem != null) {
				return badRequest(name, problem);
			}
		}
		try {
			return invoker.invoke(context);
		}
		catch (MissingParametersException ex) {
			return badRequest(ex.getMissingParameters().iterator().next().getName(), "is required");
		}
		catch (ParameterMappingException ex) {
			return badRequest(ex.getParameter().getName(), "must be " + describe(ex.getParameter().getType()));
		}
	}

	private static @Nullable String problem(String name, Map<String, Object> arguments,
			List<OperationParameter> known) {
		if (known.stream().noneMatch((parameter) -> parameter.getName().equals(name))) {
			List<String> fields = fields(known);
			return fields.isEmpty() ? "is unknown; operations that take fields expect them in a JSON body"
					: "is unknown; use " + fields;
		}
		Object value = arguments.get(name);
		if (value instanceof Collection) {
			return "must have a single value";
		}
		// Clients send null for unset fields, which is too vague to delete everything.
		boolean empty = (value != null) ? value.toString().isBlank() : deletesEverything(arguments);
		return (empty && !MAY_BE_EMPTY.contains(name)) ? "is empty; give it a value or leave it out" : null;
	}

	private static boolean deletesEverything(Map<String, Object> arguments) {
		return "delete".equals(arguments.get("action")) && arguments.keySet()
			.stream()
			.filter((name) -> !"action".equals(name) && !"rate".equals(name) && !IGNORED.contains(name))
			.allMatch((filter) -> arguments.get(filter) == null);
	}

	private static String describe(Class<?> type) {
		if (type.isEnum()) {
			return "one of " + Arrays.toString(type.getEnumConstants());
		}
		return (type == OffsetDateTime.class) ? "a time such as 2026-05-01T10:00:00Z"
				: "of type " + type.getSimpleName();
	}

	private static WebEndpointResponse<Object> badRequest(String field, String problem) {
		return Responses.badRequest("Field '" + field + "' " + problem);
	}

}
