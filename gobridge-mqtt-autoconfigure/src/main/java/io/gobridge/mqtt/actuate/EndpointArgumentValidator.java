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
 * Validates the arguments of an endpoint's operations, on any web stack. Spring Boot
 * ignores unknown fields, and converts empty fields to {@code null}. Without validation,
 * a request with a mistyped filter would therefore run without that filter.
 */
public final class EndpointArgumentValidator implements OperationInvokerAdvisor {

	private static final Logger logger = LoggerFactory.getLogger(EndpointArgumentValidator.class);

	/**
	 * Request parameters that are not validated, because they are meant for web filters.
	 */
	private static final Set<String> IGNORED = Set.of("_csrf", "_method", "access_token");

	/**
	 * The fields of each endpoint in which {@code null} means unset.
	 */
	private static final Map<String, Set<String>> NULLABLE = Map.of("mqtt",
			Set.of("confirm", "broker", "discardMessages"), "mqttdeadletters",
			Set.of("session", "route", "code", "topicFilter", "from", "until", "rate", "targetRoute"));

	/**
	 * The fields that may be empty. An empty {@code confirm} is passed to the operation,
	 * so that its response can tell the caller which value to send.
	 */
	private static final Set<String> MAY_BE_EMPTY = Set.of("confirm", "payload");

	private static final String SINGLE_VALUE = "must have a single value";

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
			return (context) -> takesFields(context, known) ? read(invoker, context, known) : invoker.invoke(context);
		}
		return (context) -> write(invoker, context, known);
	}

	/**
	 * Whether a read operation takes query parameters. The actions {@code drain} and
	 * {@code match} share one operation method, but only {@code match} takes a parameter.
	 */
	private static boolean takesFields(InvocationContext context, List<OperationParameter> known) {
		List<String> fields = fields(known);
		return fields.equals(List.of("topic")) ? "match".equals(context.getArguments().get("action"))
				: !fields.isEmpty();
	}

	private @Nullable Object read(OperationInvoker invoker, InvocationContext context, List<OperationParameter> known) {
		for (Map.Entry<String, Object> argument : context.getArguments().entrySet()) {
			String name = argument.getKey();
			boolean unknown = find(name, known) == null;
			if (unknown && !isForOthers(name) && !onlyWarns(context)) {
				return badRequest(name, unknown(known));
			}
			if (!unknown && argument.getValue() instanceof Collection) {
				return badRequest(name, SINGLE_VALUE);
			}
		}
		Object result = invoke(invoker, context);
		List<String> ignored = context.getArguments()
			.entrySet()
			.stream()
			.filter((argument) -> !isForOthers(argument.getKey()))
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
		// A streamed export has no field for the warning, so log it.
		logger.warn("Endpoint '{}': {}", this.endpoint, warning);
		return result;
	}

	private static boolean isForOthers(String parameter) {
		return IGNORED.contains(parameter) || "_".equals(parameter);
	}

	/**
	 * Whether an unknown parameter causes only a warning instead of a 400. A listing of
	 * dead letters accepts any parameter, such as a cache buster.
	 */
	private boolean onlyWarns(InvocationContext context) {
		return "mqttdeadletters".equals(this.endpoint.toLowerCaseString())
				&& !MqttDeadLettersEndpoint.isOverview(context.getArguments().get("id"));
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

	private @Nullable Object write(OperationInvoker invoker, InvocationContext context,
			List<OperationParameter> known) {
		Map<String, Object> arguments = context.getArguments();
		if (arguments.get(EndpointBodyReader.TOO_LARGE) instanceof String message) {
			return Responses.message(Responses.CONTENT_TOO_LARGE, message);
		}
		if (arguments.get(EndpointBodyReader.INVALID) instanceof String message) {
			return Responses.badRequest(message);
		}
		for (String name : arguments.keySet()) {
			if (IGNORED.contains(name) || name.startsWith(EndpointBodyReader.TYPE_OF)) {
				continue;
			}
			OperationParameter parameter = find(name, known);
			String problem = (parameter != null) ? problem(parameter, arguments) : unknown(known);
			if (problem != null) {
				return badRequest(name, problem);
			}
		}
		return invoke(invoker, context);
	}

	private static @Nullable Object invoke(OperationInvoker invoker, InvocationContext context) {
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

	private static @Nullable OperationParameter find(String name, List<OperationParameter> known) {
		return known.stream().filter((parameter) -> parameter.getName().equals(name)).findFirst().orElse(null);
	}

	private static String unknown(List<OperationParameter> known) {
		List<String> fields = fields(known);
		return fields.isEmpty() ? "is unknown; operations that take fields expect them in a JSON body"
				: "is unknown; use " + fields;
	}

	private @Nullable String problem(OperationParameter parameter, Map<String, Object> arguments) {
		String name = parameter.getName();
		Object value = arguments.get(name);
		if (value instanceof Collection) {
			return SINGLE_VALUE;
		}
		if (value == null) {
			// Some clients send null for a field that is not set. A nullable field
			// accepts null, unless the request would then delete all dead letters.
			return (isNullable(name) && !deletesEverything(arguments)) ? null
					: "is null; give it a value or leave it out";
		}
		if (!hasValidType(parameter, arguments)) {
			return "must be " + describe(parameter.getType());
		}
		boolean empty = value.toString().isBlank() && !MAY_BE_EMPTY.contains(name);
		return empty ? "is empty; give it a value or leave it out" : null;
	}

	private static boolean hasValidType(OperationParameter parameter, Map<String, Object> arguments) {
		// A query parameter has no JSON type, so the default branch accepts it.
		return switch (String.valueOf(arguments.get(EndpointBodyReader.TYPE_OF + parameter.getName()))) {
			case "START_OBJECT" -> false;
			case "START_ARRAY" -> "filters".equals(parameter.getName());
			// The field "message" is a message id, which consists of digits and may
			// therefore be sent as a number. The operation validates the id.
			case "VALUE_NUMBER_INT", "VALUE_NUMBER_FLOAT", "VALUE_TRUE", "VALUE_FALSE" ->
				parameter.getType() != String.class || "message".equals(parameter.getName());
			default -> true;
		};
	}

	private boolean isNullable(String field) {
		return NULLABLE.getOrDefault(this.endpoint.toLowerCaseString(), Set.of()).contains(field);
	}

	private static boolean deletesEverything(Map<String, Object> arguments) {
		return "delete".equals(arguments.get("action")) && arguments.keySet()
			.stream()
			.filter((name) -> !name.startsWith(EndpointBodyReader.TYPE_OF))
			.filter((name) -> !"action".equals(name) && !"rate".equals(name) && !IGNORED.contains(name))
			.allMatch((filter) -> arguments.get(filter) == null);
	}

	private static String describe(Class<?> type) {
		if (type.isEnum()) {
			return "one of " + Arrays.toString(type.getEnumConstants());
		}
		if (type == String.class) {
			return "a string in quotes";
		}
		return (type == OffsetDateTime.class) ? "a time such as 2026-05-01T10:00:00Z"
				: "of type " + type.getSimpleName();
	}

	private static WebEndpointResponse<Object> badRequest(String field, String problem) {
		return Responses.badRequest("Field '" + field + "' " + problem);
	}

}
