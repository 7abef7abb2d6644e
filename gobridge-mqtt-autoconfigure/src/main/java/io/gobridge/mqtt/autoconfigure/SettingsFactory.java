package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.gobridge.mqtt.autoconfigure.diagnostics.MissingDefaultSession;
import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.ProvidedKeys;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.autoconfigure.properties.SessionBeanNames;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.InboxBypass;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.router.lane.LaneTurns;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.MqttAuthenticator;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.thread.Threading;
import org.springframework.core.env.Environment;
import org.springframework.util.ConcurrentLruCache;

/**
 * Creates the settings of a session from its properties and the beans that apply to it. A
 * session is either configured in the application's properties, or provided at run time
 * by a topology provider. Each method throws an {@link MqttConfigurationException} for
 * invalid settings.
 */
final class SettingsFactory {

	private static final int REMEMBERED_ENTRIES = 4096;

	private final MqttSessionNames names;

	private final MqttProperties properties;

	private final Environment environment;

	private final ConfigurableListableBeanFactory beanFactory;

	/** The customizers, which are applied in this order and override the properties. */
	private final List<MqttSessionCustomizer> customizers;

	private final ApplicationThreads threads;

	private final InboundMemory memory;

	private final @Nullable LaneTurns turns;

	/**
	 * The properties of each provided session that have already had a warning. The key is
	 * a hash of the session's name and properties. A refused session is checked again at
	 * each poll of the providers, and would repeat its warnings without this cache.
	 */
	private final ConcurrentLruCache<Integer, Set<String>> warned = new ConcurrentLruCache<>(REMEMBERED_ENTRIES,
			(entry) -> ConcurrentHashMap.newKeySet());

	SettingsFactory(MqttSessionNames names, MqttProperties properties, Environment environment,
			ConfigurableListableBeanFactory beanFactory, List<MqttSessionCustomizer> customizers,
			ApplicationThreads threads) {
		this.threads = threads;
		this.names = names;
		this.properties = properties;
		this.environment = environment;
		this.beanFactory = beanFactory;
		this.customizers = customizers;
		this.memory = new InboundMemory(names.names().size(),
				names.hasProvider() ? properties.getTopology().getMaxSessions() : 0);
		this.turns = turns(properties.getMaxBusyLanes(), Threading.VIRTUAL.isActive(environment));
	}

	/**
	 * Creates the limit on the lanes that run at once, or returns {@code null} if there
	 * is no limit.
	 */
	static @Nullable LaneTurns turns(@Nullable Integer limit, boolean virtualThreads) {
		if (limit != null && limit < 0) {
			throw new MqttConfigurationException("gobridge.mqtt.max-busy-lanes", "is " + limit,
					"Set it to 1 or more, or to 0 for no limit.");
		}
		boolean unlimited = (limit != null) ? limit == 0 : virtualThreads;
		// The periodic check of LaneTurns may block while it logs, so it must not run on
		// the JDK's timer thread.
		return unlimited ? null : new LaneTurns(limit, SessionClock.SYSTEM,
				CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, CallerThreads.SHARED));
	}

	List<EngineSettings> configured() {
		if (!this.names.names().contains(MqttSessionNames.DEFAULT)) {
			MissingDefaultSession.warnOfItsKeys(this.environment, this.names.names());
		}
		List<EngineSettings> settings = new ArrayList<>();
		SessionIdentities identities = new SessionIdentities();
		for (String name : this.names.names()) {
			EngineSettings mapped = configured(name);
			identities.add(mapped);
			new IdentityWarnings(this.environment).check(mapped, this.properties.connection(name));
			settings.add(mapped);
		}
		return settings;
	}

	private EngineSettings configured(String name) {
		MqttConnectionDetails details = this.beanFactory
			.getBean(Objects.requireNonNull(this.names.connectionDetails().get(name)), MqttConnectionDetails.class);
		try {
			return mapper(name, this.properties.connection(name))
				.identifiedBy(bean(MqttCredentialsProvider.class, name), bean(MqttAuthenticator.class, name))
				.map(details, this.customizers, handlers(name));
		}
		catch (MqttConfigurationException ex) {
			throw ex.at(SessionInheritance.written(ex.key(), this.environment));
		}
	}

	/**
	 * Creates the settings of a provided session. The session's broker may belong to a
	 * third party. Credentials providers, authenticators and customizers therefore apply
	 * only if their {@code appliesToProvidedSession} returns {@code true}.
	 */
	EngineSettings provided(String name, Map<String, String> keys) {
		try {
			ConnectionProperties bound = ProvidedKeys.bind(keys, this.environment);
			MqttConnectionDetails forAll = this.beanFactory.getBeanProvider(MqttConnectionDetails.ForAllSessions.class)
				.getIfAvailable();
			EngineSettings settings = mapper(name, bound)
				.provided(StoreInventoryConfiguration.applicationName(this.environment))
				.alreadyWarnedOf(this.warned.get(Objects.hash(name, keys)))
				.identifiedBy(optedIn(MqttCredentialsProvider.class, (bean) -> bean.appliesToProvidedSession(name)),
						optedIn(MqttAuthenticator.class, (bean) -> bean.appliesToProvidedSession(name)))
				.map((forAll != null) ? forAll : details(name, bound),
						this.customizers.stream().filter((bean) -> bean.appliesToProvidedSession(name)).toList(),
						handlers(name));
			if (forAll != null && forAll.isStandIn() && !forAll.getAddresses().equals(settings.session().addresses())) {
				throw new InvalidSettingException("url",
						"is set by an MqttSessionCustomizer, but all sessions are to use a test's broker",
						"Leave that customizer out of the test.");
			}
			return settings;
		}
		catch (InvalidSettingException ex) {
			throw new MqttConfigurationException(name, ex);
		}
	}

	/**
	 * Returns the settings that all provided sessions inherit. The settings are given the
	 * default session's name, so that an error names the property directly under
	 * {@code gobridge.mqtt}.
	 */
	EngineSettings blueprint() {
		String name = MqttSessionNames.DEFAULT;
		ConnectionProperties common = ProvidedKeys.bind(Map.of("client-id", "provided"), this.environment);
		return mapper(name, common).provided(StoreInventoryConfiguration.applicationName(this.environment))
			.map(details(name, common), List.of(), handlers(name));
	}

	private MqttConnectionDetails details(String name, ConnectionProperties keys) {
		return new PropertiesMqttConnectionDetails(name, keys, this.beanFactory.getBeanProvider(SslBundles.class));
	}

	private PropertiesMapper mapper(String name, ConnectionProperties keys) {
		checkIdleTimeout(name, keys);
		return new PropertiesMapper(name, keys, this.environment.getProperty("spring.application.name"))
			.sharing(this.memory)
			.limitedBy(this.turns)
			.bypassingInbox(this.beanFactory.getBeanNamesForType(InboxBypass.class, false, false).length > 0);
	}

	private <T> @Nullable T optedIn(Class<T> type, Predicate<T> applies) {
		Map<String, T> beans = new TreeMap<>(this.beanFactory.getBeansOfType(type));
		beans.values().removeIf(applies.negate());
		if (beans.size() > 1) {
			throw new InvalidSettingException(type.getSimpleName(),
					"is needed once, but the beans " + beans.keySet() + " all apply",
					"Let appliesToProvidedSession() of only one return true.");
		}
		return beans.values().stream().findFirst().orElse(null);
	}

	private static void checkIdleTimeout(String session, ConnectionProperties keys) {
		Duration timeout = ReplicaKeys.of(keys).transactionIdleTimeout();
		if (timeout.isNegative()) {
			throw new MqttConfigurationException(SessionSettings.prefix(session) + "route.transaction-idle-timeout",
					"is " + timeout, "Set it to a positive duration such as 30s, or to 0 for none.");
		}
	}

	private <T> @Nullable T bean(Class<T> type, String session) {
		List<String> candidates = List.of(this.beanFactory.getBeanNamesForType(type));
		String bean = new SessionBeanNames(this.beanFactory, type, candidates, this.names.names(), this.names.primary())
			.of(session);
		return (bean != null) ? this.beanFactory.getBean(bean, type) : null;
	}

	private Executor handlers(String session) {
		return Threading.VIRTUAL.isActive(this.environment) ? this.threads.virtualLanes(session)
				: this.threads.lanes(session);
	}

}
