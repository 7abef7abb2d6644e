package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.gobridge.mqtt.autoconfigure.diagnostics.EditDistance;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.EntryName;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.autoconfigure.properties.RouteOverride;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.payload.ContentEncoding;
import io.gobridge.mqtt.route.payload.ContentTypes;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.PropertyMapper;
import org.springframework.util.function.SingletonSupplier;

/**
 * The application's configuration of routes: the keys under {@code gobridge.mqtt.routes},
 * the interceptors, and the bean that decides about failures.
 */
final class MqttRouteConfiguration implements RouteConfiguration, SmartInitializingSingleton {

	private static final Logger logger = LoggerFactory.getLogger(MqttRouteConfiguration.class);

	/** By the id as written in the configuration. */
	private final Map<String, RouteOverride> overrides;

	/**
	 * The keys of the overrides. Each answer of the providers looks up all its routes.
	 */
	private final Map<String, String> byPlainName = new HashMap<>();

	private final Map<String, MqttRetry> retries = new HashMap<>();

	private final MqttSessionNames sessions;

	private final BeanFactory beanFactory;

	private final SingletonSupplier<MqttFailureHandler> failureHandler;

	/** Found late, since they may depend on a template or on the bean of a route. */
	private final SingletonSupplier<List<MqttHandlerInterceptor>> interceptors;

	private final MqttProperties properties;

	private final Set<String> used = ConcurrentHashMap.newKeySet();

	MqttRouteConfiguration(MqttProperties properties, MqttSessionNames sessions, BeanFactory beanFactory,
			ObjectProvider<MqttFailureHandler> failureHandler) {
		this.properties = properties;
		this.overrides = new LinkedHashMap<>(properties.getRoutes());
		this.overrides.keySet().forEach((id) -> this.byPlainName.putIfAbsent(EntryName.plain(id), id));
		this.overrides.forEach((id, route) -> this.retries.put(id, check("routes[" + id + "].", route)));
		this.sessions = sessions;
		this.beanFactory = beanFactory;
		this.failureHandler = SingletonSupplier.ofNullable(failureHandler::getIfUnique);
		this.interceptors = SingletonSupplier
			.of(() -> beanFactory.getBeanProvider(MqttHandlerInterceptor.class).orderedStream().toList());
	}

	/** A lazy interceptor that cannot be created fails the start, not the messages. */
	@Override
	public void afterSingletonsInstantiated() {
		interceptors();
	}

	/** Checks the configuration of a route, and returns its retries. */
	private static MqttRetry check(String keys, RouteOverride route) {
		try {
			if (route.qos() != null) {
				PropertyValues.qos(keys + "qos", route.qos());
			}
			Integer minQos = route.inboxMinQos();
			if (minQos != null && minQos != 0 && minQos != 1) {
				throw new InvalidSettingException(keys + "inbox-min-qos", "is " + minQos,
						"Set it to 0, which sends the route's QoS 0 messages through the inbox, or to 1, which "
								+ "keeps them live.");
			}
			if (route.maxLag() != null) {
				InvalidSettingException.checkPositive(keys + "max-lag", route.maxLag());
			}
			atLeastOne(keys + "concurrency", route.concurrency());
			atLeastOne(keys + "batch-size", route.batchSize());
			atLeastOne(keys + "transaction-size", route.transactionSize());
			checkValue(keys + "content-type", route.contentType(), ContentTypes::parse);
			checkValue(keys + "content-encoding", route.contentEncoding(), ContentEncoding::parse);
			checkValue(keys + "max-inflated-size", route.maxInflatedSize(), RouteContent::checkedLimit);
			return RetryMapper.map(keys + "retry.", route.retry());
		}
		catch (InvalidSettingException ex) {
			throw new MqttConfigurationException(MqttSessionNames.DEFAULT, ex);
		}
	}

	private static <T> void checkValue(String key, @Nullable T value, Consumer<T> parser) {
		try {
			if (value != null) {
				parser.accept(value);
			}
		}
		catch (IllegalArgumentException ex) {
			throw new InvalidSettingException(key, String.valueOf(ex.getMessage()), "Correct it, or remove the key.");
		}
	}

	private static void atLeastOne(String key, @Nullable Integer value) {
		if (value != null && value < 1) {
			throw new InvalidSettingException(key, "is " + value, "Set it to 1 or more.");
		}
	}

	@Override
	public @Nullable MqttFailureHandler failureHandler() {
		return this.failureHandler.get();
	}

	@Override
	public List<MqttHandlerInterceptor> interceptors() {
		return this.interceptors.obtain();
	}

	@Override
	public String session(String name) {
		return MqttSessionNames.resolve(name, this.sessions.names());
	}

	@Override
	public int maxPayloadSize(String session) {
		String name = session.isEmpty() ? this.sessions.primary() : session(session);
		long bytes = this.properties.connectionOrCommon(name).getSession().getMaxPayloadSize().toBytes();
		return (int) Math.min(bytes, 1 << 30);
	}

	@Override
	public List<String> formerly(String id) {
		String configured = find(id);
		List<String> ids = (configured != null) ? Objects.requireNonNull(this.overrides.get(configured)).formerly()
				: null;
		return (ids != null) ? ids : List.of();
	}

	@Override
	public @Nullable Integer inboxMinQos(String id, String session) {
		String configured = find(id);
		if (configured == null) {
			return null;
		}
		Integer minQos = Objects.requireNonNull(this.overrides.get(configured)).inboxMinQos();
		ConnectionProperties connection = this.properties.connectionOrCommon(session);
		if (minQos != null && minQos == 0 && !PresetKeys.of(connection).inbox()) {
			String owner = this.properties.getSessions().containsKey(session) ? session : MqttSessionNames.DEFAULT;
			throw new MqttConfigurationException(keys(configured) + ".inbox-min-qos",
					"is 0, but the session '" + session + "' has no inbox",
					"Set " + SessionSettings.prefix(owner) + Remedies.INBOX + ", or remove the key.");
		}
		return minQos;
	}

	@Override
	public @Nullable Duration maxLag(String id, String session) {
		String configured = find(id);
		Duration own = (configured != null) ? Objects.requireNonNull(this.overrides.get(configured)).maxLag() : null;
		return (own != null) ? own : this.properties.connectionOrCommon(session).getRoute().getMaxLag();
	}

	@Override
	public MessageKeys.Factory messageKeys() {
		return this.beanFactory.getBeanProvider(MessageKeys.Factory.class)
			.getIfAvailable(RouteConfiguration.super::messageKeys);
	}

	@Override
	public @Nullable String configure(String id, MqttRouteDefinitionBuilder builder) {
		String configured = find(id);
		if (configured == null) {
			return null;
		}
		this.used.add(configured);
		RouteOverride route = Objects.requireNonNull(this.overrides.get(configured));
		PropertyMapper map = PropertyMapper.get();
		map.from(route::session).to(builder::session);
		map.from(route::qos).to(builder::qos);
		map.from(route::group).to(builder::group);
		map.from(route::noLocal).to(builder::noLocal);
		map.from(route::retainAsPublished).to(builder::retainAsPublished);
		map.from(route::retainHandling).to(builder::retainHandling);
		map.from(route::concurrency).to(builder::concurrency);
		map.from(route::orderBy).to(builder::orderBy);
		map.from(route::awaitCompletion).to(builder::awaitCompletion);
		map.from(route::ackMode).to(builder::ackMode);
		map.from(route::onFailure).to(builder::onFailure);
		map.from(route::onOutage).to(builder::onOutage);
		map.from(route::deduplicateBy).to(builder::deduplicateBy);
		map.from(route::transactionSize).to(builder::transactionSize);
		map.from(route::contentType).to(builder::contentType);
		map.from(route::contentEncoding).to(builder::contentEncoding);
		map.from(route::maxInflatedSize).to(builder::maxInflatedSize);
		map.from(route::failureHandler).as((name) -> failureHandler(configured, name)).to(builder::failureHandler);
		map.from(route::autoStartup).to(builder::autoStartup);
		map.from(route::batchSize).to(builder::batchSize);
		map.from(route::batchTimeout).to(builder::batchTimeout);
		builder.retry(Objects.requireNonNull(this.retries.get(configured)));
		return keys(configured);
	}

	/**
	 * Finds the configuration of a route. Environment variables preserve neither case nor
	 * punctuation, so both are ignored if no id matches exactly.
	 * @param id the id of the route
	 * @return the id as written in the configuration, or {@code null}
	 */
	private @Nullable String find(String id) {
		if (this.overrides.containsKey(id)) {
			return id;
		}
		return this.byPlainName.get(EntryName.plain(id));
	}

	private static String keys(String configured) {
		return "gobridge.mqtt.routes[" + configured + "]";
	}

	private MqttFailureHandler failureHandler(String configured, String name) {
		try {
			return this.beanFactory.getBean(name, MqttFailureHandler.class);
		}
		catch (BeansException ex) {
			throw new MqttConfigurationException(keys(configured) + ".failure-handler",
					"is '" + name + "', which is not a bean of type MqttFailureHandler",
					"Name such a bean, or remove the key for the one of the application.");
		}
	}

	/**
	 * Warns about keys that match no route. They still apply to one that is registered
	 * later, so this is not an error.
	 * @param ids the ids of the existing routes
	 */
	void warnOfUnused(List<String> ids) {
		for (String configured : this.overrides.keySet()) {
			if (!this.used.contains(configured)) {
				List<String> near = ids.stream()
					.filter((id) -> EditDistance.between(id, configured) <= Math.max(2, id.length() / 3))
					.sorted(Comparator.comparingInt((id) -> EditDistance.between(id, configured)))
					.limit(3)
					.toList();
				logger.warn(
						"{} is for a route that does not exist, and changes nothing unless one with this id is "
								+ "registered later. {}",
						keys(configured), near.isEmpty() ? "There are " + LogText.some(ids)
								: "Did you mean " + String.join(" or ", near) + "?");
			}
		}
	}

}
