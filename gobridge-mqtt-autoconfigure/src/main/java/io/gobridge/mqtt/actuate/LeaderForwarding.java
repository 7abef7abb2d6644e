package io.gobridge.mqtt.actuate;

import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.topology.ProviderPoll;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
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
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.core.Ordered;
import org.springframework.util.function.SingletonSupplier;

/**
 * Lets any replica answer endpoint requests, although most operations can run only on a
 * session's leader. On a standby, such an operation returns a {@link Referral}, and this
 * advisor forwards the request to the leader. The leader applies its own access rules,
 * validation and logging. Requests that concern several leaders are passed to
 * {@link LeaderView} or {@link BulkRunCoordinator}.
 */
@RegisterReflectionForBinding(LeaderRequest.class)
public final class LeaderForwarding implements OperationInvokerAdvisor, SmartInitializingSingleton, Ordered {

	private static final String MQTT = "mqtt";

	private final BeanFactory beans;

	private final Supplier<Leaders> leaders;

	private final Supplier<BulkRunCoordinator> runs;

	/**
	 * Creates the advisor.
	 * @param sessions supplies all sessions
	 * @param beans used to look up the endpoints lazily, since their discovery depends on
	 * this bean
	 */
	public LeaderForwarding(Supplier<SessionSet<MqttSessionParts>> sessions, BeanFactory beans) {
		this.beans = beans;
		this.leaders = SingletonSupplier.of(() -> new Leaders(sessions.get(),
				beans.getBeanProvider(JsonMapper.class).getIfUnique(JsonMapper::shared)))::obtain;
		this.runs = SingletonSupplier.of(() -> new BulkRunCoordinator(this.leaders.get()))::obtain;
	}

	/**
	 * Makes this the innermost advisor, so that a request has passed all other advisors
	 * before it is forwarded.
	 */
	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE;
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.leaders.get().sessions().watch((entered) -> entered.leadership().answerWith(this::answer), (left) -> {
		});
	}

	@Override
	public OperationInvoker apply(EndpointId id, OperationType type, OperationParameters parameters,
			OperationInvoker invoker) {
		String endpoint = id.toLowerCaseString();
		if (type == OperationType.DELETE || !ExposedEndpoints.OPERATED.contains(endpoint)) {
			return invoker;
		}
		return (context) -> {
			LeaderAnswer refusal = catchUp(endpoint, type, context);
			if (refusal != null) {
				return refusal.toResponse();
			}
			return this.leaders.get().replicated().isEmpty() ? invoker.invoke(context)
					: invoke(describe(endpoint, type, parameters, context), context, invoker);
		};
	}

	private @Nullable LeaderAnswer catchUp(String endpoint, OperationType type, InvocationContext context) {
		if (caller(context) instanceof LeaderRequest.Remote) {
			return null;
		}
		TopologyCatchUp catchUp = new TopologyCatchUp(this.beans.getBean(ProviderPoll.class),
				this.leaders.get().sessions());
		if (MQTT.equals(endpoint)) {
			return (context.getArguments().get("session") instanceof String name) ? catchUp.beforeRequestFor(name)
					: null;
		}
		// Refresh the sessions, since a dead letter may belong to a session that this
		// replica does not know yet. If the refresh fails, such a dead letter stays in
		// the store.
		if (type == OperationType.WRITE && "redrive".equals(context.getArguments().get("action"))) {
			catchUp.refresh();
		}
		return null;
	}

	private LeaderRequest describe(String endpoint, OperationType type, OperationParameters parameters,
			InvocationContext context) {
		SecurityContext security = caller(context);
		if (security instanceof LeaderRequest.Remote remote) {
			return remote.request();
		}
		Map<String, String> arguments = new LinkedHashMap<>();
		int selectors = 0;
		for (OperationParameter parameter : parameters) {
			Object value = context.getArguments().get(parameter.getName());
			if (value != null && parameter.getType() != SecurityContext.class) {
				arguments.put(parameter.getName(), value.toString());
			}
			selectors += (parameter.getAnnotation(Selector.class) != null) ? 1 : 0;
		}
		ValueAccess access = MQTT.equals(endpoint) ? this.beans.getBean(MqttEndpoint.class).access()
				: this.beans.getBean(MqttDeadLettersEndpoint.class).access();
		return new LeaderRequest(LeaderRequest.FORMAT, endpoint, type, selectors,
				type == OperationType.WRITE && parameters.getParameterCount() > selectors, arguments,
				access.caller(security), null);
	}

	private static SecurityContext caller(InvocationContext context) {
		return Objects.requireNonNullElse(context.resolveArgument(SecurityContext.class), SecurityContext.NONE);
	}

	private @Nullable Object invoke(LeaderRequest request, InvocationContext context, OperationInvoker invoker) {
		SecurityContext security = caller(context);
		LeaderRequest forwardable = (security instanceof LeaderRequest.Remote) ? null : request;
		boolean read = request.type() == OperationType.READ;
		if (!MQTT.equals(request.endpoint()) && !read && request.selectors() == 0) {
			return this.runs.get()
				.act(request, forwardable == null, (part) -> (part.type() == OperationType.READ) ? run(part)
						: invoker.invoke(new InvocationContext(security, new LinkedHashMap<>(part.arguments()))));
		}
		Object result = invoker.invoke(context);
		if (forwardable != null && result instanceof WebEndpointResponse<?> response
				&& response.getBody() instanceof Referral referral) {
			Leaders all = this.leaders.get();
			MqttSessionParts parts = all.find(referral.session);
			return (parts != null) ? all.ask(parts, request).toResponse() : result;
		}
		if (!read || result == null) {
			return result;
		}
		if (MQTT.equals(request.endpoint())) {
			return (request.selectors() < 2
					&& context.getArguments().entrySet().containsAll(LeaderView.PARAMETER.entrySet()))
							? view(request, forwardable, result) : result;
		}
		String id = request.arguments().get("id");
		return MqttDeadLettersEndpoint.showsRun(id)
				? this.runs.get().complete(result, forwardable, MqttDeadLettersEndpoint.RUN.equals(id)) : result;
	}

	private WebEndpointResponse<Object> view(LeaderRequest request, @Nullable LeaderRequest forwardable, Object own) {
		LeaderView view = new LeaderView(this.leaders.get(), forwardable);
		if (request.selectors() == 0) {
			return view.ofAll(own).toResponse();
		}
		MqttSessionParts one = this.leaders.get().find(request.arguments().get("session"));
		return (one != null) ? view.of(one, own).toResponse() : Responses.notFound();
	}

	/** Runs a request that a standby has forwarded, and returns the serialized answer. */
	private InputStream answer(byte[] stored) {
		Object result;
		if (JsonMapper.shared().readTree(stored).path("format").asInt() == LeaderRequest.FORMAT) {
			result = run(JsonMapper.shared().readValue(stored, LeaderRequest.class));
		}
		else {
			result = LeaderAnswer
				.unavailable("The leader runs another version, and takes this request only directly", false)
				.toResponse();
		}
		return LeaderAnswer.write(result, this.leaders.get().mapper());
	}

	private @Nullable Object run(LeaderRequest request) {
		// The discovered endpoint lacks the operations that this instance does not
		// permit, so a forbidden operation is not found.
		WebOperation operation = ExposedEndpoints
			.operations(this.beans.getBean(WebEndpointsSupplier.class), request.endpoint())
			.filter(request::isFor)
			.findAny()
			.orElse(null);
		if (operation == null) {
			return ValueAccess.forbidden("The leader does not permit this request", "Check its management.endpoint."
					+ request.endpoint() + ".access and management.endpoints.web.exposure");
		}
		return operation
			.invoke(new InvocationContext(new LeaderRequest.Remote(request), new LinkedHashMap<>(request.arguments())));
	}

}
