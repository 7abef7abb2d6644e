package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.SessionReadiness;
import io.gobridge.mqtt.autoconfigure.diagnostics.IgnoredKeyReporter;
import io.gobridge.mqtt.autoconfigure.diagnostics.SpringBootVersionCondition;
import io.gobridge.mqtt.autoconfigure.diagnostics.ValueAdvisor;
import io.gobridge.mqtt.autoconfigure.properties.BareZero;
import io.gobridge.mqtt.autoconfigure.properties.EmptyValues;
import io.gobridge.mqtt.autoconfigure.properties.MapEntryAdvisor;
import io.gobridge.mqtt.autoconfigure.properties.MapEntryCache;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import io.gobridge.mqtt.autoconfigure.stores.ApplicationStores;
import io.gobridge.mqtt.autoconfigure.stores.DatabaseStores;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.deadletter.DeadLetterRetention;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveTarget;
import io.gobridge.mqtt.deadletter.StoredDeadLetters;
import io.gobridge.mqtt.engine.EnginePorts;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.JvmKeepAlive;
import io.gobridge.mqtt.engine.SessionAdmission;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.engine.TemplateReplies;
import io.gobridge.mqtt.engine.inventory.StoreAssignment;
import io.gobridge.mqtt.outbox.OutboxDecorator;
import io.gobridge.mqtt.publish.PublishObservations;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.HandlerMethodSettings;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.MqttRouteAnnotationBeanPostProcessor;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.route.PayloadReader;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topology.LocalChangeWarning;
import io.gobridge.mqtt.topology.ProviderPoll;
import io.gobridge.mqtt.transaction.ApplicationPools;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import io.gobridge.mqtt.transport.PahoHints;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.env.Environment;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.validation.Validator;

/**
 * Auto-configuration of sessions, routes and templates.
 * <p>
 * The session of the keys directly under {@code gobridge.mqtt} is the bean
 * {@code mqttSession} with the template {@code mqttTemplate}; a further one
 * {@code <name>} is {@code <name>MqttSession} with {@code <name>MqttTemplate}.
 * <p>
 * Parameters are named after the beans they refer to, so that these are found by name,
 * without asking every bean of the application for its type.
 */
@AutoConfiguration(afterName = { "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration",
		"org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration" })
@ConditionalOnBooleanProperty(name = "gobridge.mqtt.enabled", matchIfMissing = true)
@Conditional(SpringBootVersionCondition.class)
@EnableConfigurationProperties(MqttProperties.class)
@Import({ DeduplicationConfiguration.class, ExclusiveConfiguration.class, JacksonPayloadConfiguration.class,
		StoreInventoryConfiguration.class, TopologyConfiguration.class, TransactionTrackingConfiguration.class })
@ImportRuntimeHints({ PahoHints.class, StarterBuild.Hints.class })
public final class GoBridgeMqttAutoConfiguration {

	GoBridgeMqttAutoConfiguration() {
		StarterBuild.log();
	}

	@Bean
	static SessionBeans mqttSessionBeans() {
		return new SessionBeans();
	}

	@Bean
	static SessionInheritance mqttSessionInheritance() {
		return new SessionInheritance();
	}

	@Bean
	static MapEntryAdvisor mqttMapEntryAdvisor(ConfigurableBeanFactory beanFactory) {
		return new MapEntryAdvisor(MapEntryCache.of(beanFactory), IgnoredKeyReporter::report);
	}

	@Bean
	static EmptyValues mqttEmptyValues() {
		return new EmptyValues();
	}

	@Bean
	static BareZero mqttBareZero() {
		return new BareZero();
	}

	@Bean
	static ValueAdvisor mqttValueAdvisor() {
		return new ValueAdvisor();
	}

	@Bean
	static MqttRouteAnnotationBeanPostProcessor mqttRouteAnnotationBeanPostProcessor() {
		return new MqttRouteAnnotationBeanPostProcessor();
	}

	@Bean
	@ConditionalOnMissingBean
	SessionClock mqttSessionClock() {
		return SessionClock.SYSTEM;
	}

	@Bean
	MqttRouteConfiguration mqttRouteConfiguration(MqttProperties properties, MqttSessionNames mqttSessionNames,
			ConfigurableBeanFactory beanFactory, ObjectProvider<MqttFailureHandler> failureHandler) {
		return new MqttRouteConfiguration(properties, mqttSessionNames, beanFactory, failureHandler);
	}

	@Bean
	DefaultMqttRouteRegistry mqttRouteRegistry(MqttSessionNames mqttSessionNames,
			ObjectProvider<HandlerMethodSettings> handlerMethodSettings, RouteConfiguration mqttRouteConfiguration,
			LocalChangeWarning mqttLocalChangeWarning) {
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(mqttSessionNames.names(),
				mqttSessionNames.primary(), handlerMethodSettings::getObject, mqttRouteConfiguration);
		registry.onLocalChange(mqttLocalChangeWarning::changed);
		return registry;
	}

	@Bean
	PayloadConverters mqttPayloadConverters(ConfigurableListableBeanFactory beanFactory,
			ObjectProvider<MessageConverter> converters, ObjectProvider<PayloadCodec> codec) {
		return PayloadConverters.of(beanFactory, converters, codec.getIfAvailable());
	}

	@Bean
	HandlerMethodSettings mqttHandlerMethodSettings(ConfigurableBeanFactory beanFactory,
			PayloadConverters mqttPayloadConverters, ObjectProvider<HandlerMethodArgumentResolver> argumentResolvers,
			ObjectProvider<Validator> validator, ObjectProvider<SessionEngines> engines) {
		return new HandlerMethodSettings(mqttPayloadConverters.text(), mqttPayloadConverters.ofApplication(),
				mqttPayloadConverters.format(), argumentResolvers.orderedStream().toList(), validator.getIfUnique(),
				new TemplateReplies(engines::getObject, new EmbeddedValueResolver(beanFactory)));
	}

	/**
	 * Closed after the engines, which need it.
	 */
	@Bean
	SessionStores mqttSessionStores(ObjectProvider<DatabaseStores> database,
			ConfigurableListableBeanFactory beanFactory, MqttSessionNames mqttSessionNames, MqttProperties properties,
			Environment environment) {
		return new SessionStores(database::getIfAvailable,
				new ApplicationStores(beanFactory, "mqttSessionStores", mqttSessionNames.names()),
				new StoreOwners(properties, environment)::declaration);
	}

	/** Those that exist: one that is still lazy has no connections. */
	private static List<DataSource> dataSources(ConfigurableListableBeanFactory beanFactory) {
		return Stream.of(beanFactory.getBeanNamesForType(DataSource.class, false, false))
			.filter(beanFactory::containsSingleton)
			.map((name) -> beanFactory.getBean(name, DataSource.class))
			.toList();
	}

	@Bean
	ApplicationThreads mqttApplicationThreads() {
		return new ApplicationThreads();
	}

	@Bean
	SettingsFactory mqttSettingsFactory(MqttSessionNames mqttSessionNames, MqttProperties properties,
			Environment environment, ConfigurableListableBeanFactory beanFactory,
			ObjectProvider<MqttSessionCustomizer> customizers, ApplicationThreads mqttApplicationThreads) {
		return new SettingsFactory(mqttSessionNames, properties, environment, beanFactory,
				customizers.orderedStream().toList(), mqttApplicationThreads);
	}

	@Bean(SessionBeans.ENGINES)
	SessionEngines mqttSessionEngines(MqttSessionNames mqttSessionNames, MqttProperties properties,
			ConfigurableListableBeanFactory beanFactory, Environment environment,
			DefaultMqttRouteRegistry mqttRouteRegistry, ObjectProvider<SslBundles> sslBundles,
			PayloadConverters mqttPayloadConverters, SettingsFactory settings,
			ObjectProvider<MqttConnectionOptionsCustomizer> optionsCustomizers,
			ObjectProvider<ReceiveObservations> receiveObservations,
			ObjectProvider<PublishObservations> publishObservations, ApplicationEventPublisher events,
			SessionStores mqttSessionStores, ObjectProvider<BrokerConnector> connector,
			ObjectProvider<LeaderRoles> leaderRoles, ObjectProvider<OutboxDecorator> outboxDecorator,
			LocalChangeWarning mqttLocalChangeWarning, ProviderPoll mqttProviderPoll,
			ApplicationThreads mqttApplicationThreads, SessionClock clock) {
		List<MqttConnectionOptionsCustomizer> options = optionsCustomizers.orderedStream().toList();
		List<EngineSettings> configured = settings.configured();
		PayloadReader replies = new PayloadReader(mqttPayloadConverters.text(), mqttPayloadConverters.ofApplication(),
				mqttPayloadConverters.format());
		EnginePorts ports = new EnginePorts(mqttRouteRegistry, mqttPayloadConverters.outbound(), replies::read, options,
				receiveObservations.getIfAvailable(() -> ReceiveObservations.NONE),
				publishObservations.getIfAvailable(() -> PublishObservations.NONE), events::publishEvent,
				connector.getIfAvailable(), clock, new ApplicationPools(() -> dataSources(beanFactory)),
				mqttApplicationThreads);
		EngineFactory factory = new EngineFactory(mqttSessionStores, ports, leaderRoles.getIfAvailable(),
				outboxDecorator.getIfAvailable(), sslBundles);
		SessionEngines all = new SessionEngines(configured.stream().map(factory::create).toList(),
				(name) -> properties.connectionOrCommon(name).isAutoStartup());
		if (mqttSessionNames.hasProvider()) {
			EngineSettings blueprint = settings.blueprint();
			mqttSessionStores.expect(blueprint);
			SessionAdmission admission = new SessionAdmission(settings::provided, mqttSessionNames::covers,
					() -> mqttSessionStores.assignments().stream().map(StoreAssignment::settings).toList(),
					properties.getTopology().getMaxSessions());
			mqttProviderPoll.giveSessionsTo(all.provide(blueprint, admission, factory, mqttRouteRegistry.provided(),
					mqttProviderPoll::freshAnswer, mqttApplicationThreads));
		}
		mqttSessionStores.share(all, new StoreOwners(properties, environment)::of);
		mqttLocalChangeWarning.sharedIf((name) -> all.get(name).mayRunElsewhere());
		return all;
	}

	/**
	 * Without a wire there is no broker that keeps a session.
	 */
	@Bean
	@ConditionalOnMissingBean(BrokerConnector.class)
	Retirements mqttRetirements(MqttProperties properties, MqttSessionNames mqttSessionNames,
			SessionEngines mqttSessionEngines, SessionStores mqttSessionStores, ObjectProvider<SslBundles> sslBundles,
			ObjectProvider<MqttConnectionOptionsCustomizer> optionsCustomizers, SessionClock clock,
			ApplicationEventPublisher events, ApplicationThreads mqttApplicationThreads) {
		RetirementFactory factory = new RetirementFactory(mqttSessionStores,
				optionsCustomizers.orderedStream().toList(), sslBundles, clock, events::publishEvent,
				mqttApplicationThreads);
		return factory.create(mqttSessionEngines, mqttSessionNames, properties.getRetired());
	}

	@Bean
	@ConditionalOnMissingBean(MqttDeadLetters.class)
	StoredDeadLetters mqttDeadLetters(SessionEngines mqttSessionEngines, SessionStores mqttSessionStores,
			MqttRouteRegistry mqttRouteRegistry, SessionClock clock) {
		SessionSet<RedriveTarget> redrives = mqttSessionEngines.set()
			.map((engine) -> new RedriveTarget(engine.session().name(), engine.settings().provided(),
					engine.redrive()));
		Function<String, Map<String, String>> routes = (topic) -> mqttRouteRegistry.routes()
			.stream()
			.filter((route) -> route.filters().stream().anyMatch((filter) -> TopicFilter.of(filter).matches(topic)))
			.collect(Collectors.toMap(MqttRouteSnapshot::id, MqttRouteSnapshot::session));
		return new StoredDeadLetters(mqttSessionStores.deadLetters(), redrives,
				(session) -> mqttSessionEngines.provided().isPresent() && !mqttSessionEngines.isDeclared(session),
				routes, (filter) -> TopicFilter.of(filter)::matches, mqttSessionStores.threads(), clock::now,
				clock::nanoTime);
	}

	@Bean
	DeadLetterRetention mqttDeadLetterRetention(SessionEngines mqttSessionEngines, SessionStores mqttSessionStores,
			ObjectProvider<StoredDeadLetters> deadLetters, SessionClock clock) {
		return DeadLetterRetentionFactory.create(mqttSessionEngines, mqttSessionStores, deadLetters.getIfUnique(),
				clock);
	}

	/**
	 * Created after the bean that tracks availability, so that it is notified later: the
	 * last word counts.
	 */
	@Bean
	SessionReadiness mqttSessionReadiness(SessionEngines mqttSessionEngines, ApplicationEventPublisher events,
			ObjectProvider<ApplicationAvailability> availability) {
		availability.ifAvailable((keeper) -> {
		});
		return new SessionReadiness(mqttSessionEngines::states, mqttSessionEngines::isUnproven, events);
	}

	@Bean
	DatabaseWarnings mqttDatabaseWarnings(MqttSessionNames mqttSessionNames, MqttProperties properties,
			Environment environment, ObjectProvider<DataSource> dataSource) {
		return new DatabaseWarnings(mqttSessionNames.withCommonKeys(), properties, environment, dataSource);
	}

	@Bean
	SessionLifecycle mqttSessionLifecycle(SessionEngines mqttSessionEngines, MqttProperties properties) {
		properties.getLifecycle().validate();
		return SessionLifecycle.consuming(mqttSessionEngines, properties.getLifecycle().getConsumerPhase());
	}

	@Bean
	SessionLifecycle mqttPublishingLifecycle(SessionEngines mqttSessionEngines, MqttProperties properties,
			SessionStores mqttSessionStores, ConfigurableApplicationContext context) {
		return SessionLifecycle.publishing(mqttSessionEngines, properties.getLifecycle().getPublisherPhase(),
				mqttSessionStores, context);
	}

	@Bean
	JvmKeepAlive mqttJvmKeepAlive(MqttProperties properties) {
		return new JvmKeepAlive(properties.getKeepJvmAlive());
	}

	@Bean
	ApplicationReadiness mqttApplicationReadiness(SessionEngines mqttSessionEngines, JvmKeepAlive mqttJvmKeepAlive,
			MqttRouteConfiguration mqttRouteConfiguration, MqttRouteRegistry mqttRouteRegistry,
			ProviderPoll mqttProviderPoll) {
		return new ApplicationReadiness(mqttSessionEngines, mqttJvmKeepAlive,
				() -> mqttProviderPoll.afterFirstAnswer(() -> mqttRouteConfiguration
					.warnOfUnused(mqttRouteRegistry.routes().stream().map(MqttRouteSnapshot::id).toList())));
	}

}
