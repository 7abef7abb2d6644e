package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

import javax.net.ssl.SSLSocketFactory;

import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.RetiredProperties;
import io.gobridge.mqtt.autoconfigure.ssl.BundleSocketFactory;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.EmptyingEngine;
import io.gobridge.mqtt.engine.EmptyingSettings;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.retire.RetiredSession;
import io.gobridge.mqtt.retire.Retirement;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import io.gobridge.mqtt.transport.PahoBrokerConnector;
import io.gobridge.mqtt.transport.socket.NetworkSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundles;

/**
 * Creates what ends a session: from its properties, or from a session in use.
 */
record RetirementFactory(SessionStores stores, List<MqttConnectionOptionsCustomizer> customizers,
		ObjectProvider<SslBundles> bundles, SessionClock clock, Consumer<MqttSessionEvent> events,
		ApplicationThreads threads) {

	/**
	 * Creates what ends the configured sessions, and others on request.
	 * @param engines the sessions in use
	 * @param names their names
	 * @param retired the properties of the sessions to be ended
	 * @throws MqttConfigurationException if these do not work
	 */
	Retirements create(SessionEngines engines, MqttSessionNames names, List<RetiredProperties> retired) {
		SessionIdentities identities = new SessionIdentities();
		engines.all().forEach((engine) -> identities.add(engine.settings()));
		List<Retirement> retirements = new ArrayList<>();
		for (int i = 0; i < retired.size(); i++) {
			String key = "gobridge.mqtt.retired[" + i + "].";
			String session = MqttSessionNames
				.resolve(Objects.requireNonNullElse(retired.get(i).getSession(), names.primary()), names.names());
			if (!names.names().contains(session)) {
				throw new MqttConfigurationException(key + "session",
						"is '" + session + "', but there is no such session",
						"Set it to one of " + names.names() + ", or remove it.");
			}
			retirements.add(create(engines.get(session), retired.get(i), key, identities));
		}
		Duration begin = retirements.isEmpty() ? Duration.ZERO
				: this.clock.realTime(EmptyingSettings.grace(engines.get(names.names().get(0)).settings()));
		Retirements all = new Retirements(retirements, engines.isAutoStartup(), begin, EmptyingSettings.FIRST_DELAY,
				(session, discard) -> create(engines.get(session), discard),
				(session) -> engines.get(session).countStoredWork());
		all.postponeWhile((session) -> {
			SessionEngine engine = engines.set().find(session);
			return engine != null && engine.storeRefusal() != null;
		});
		engines.set().watch((engine) -> {
		}, (engine) -> all.forget(engine.session()));
		return all;
	}

	/**
	 * Creates it for a session that is in use until then.
	 * @param discard whether the messages that wait in it may be thrown away
	 */
	private Retirement create(SessionEngine used, boolean discard) {
		SessionSettings session = used.settings().session();
		KeyPrefix keys = used.session().keys();
		String remedy = "Name its exact filters "
				+ (keys.hasAllKeys() ? "in " + keys.common() + "ledger.baseline, restart"
						: "by POST to ledger/baseline")
				+ " and ask again, or say by \"discardMessages\": true that what waits in it may go.";
		return create(used, EmptyingSettings.connection(used.settings(), session.clientId()), used.settings().network(),
				keys.hasAllKeys() ? keys.own() : "its entry in the provider", List.of(), true, discard, remedy);
	}

	/**
	 * Creates it from its properties.
	 * @param engine the session that it belongs to
	 * @param key what the keys of its properties begin with
	 * @param identities knows which client identifiers are in use
	 * @throws MqttConfigurationException if the properties do not work
	 */
	private Retirement create(SessionEngine engine, RetiredProperties retired, String key,
			SessionIdentities identities) {
		EngineSettings used = engine.settings();
		String clientId = retired.getClientId();
		try {
			if (clientId == null || clientId.isBlank()) {
				throw new InvalidSettingException("client-id", "is missing",
						"Set the client identifier of the session that is no longer needed.");
			}
			SessionSettings.Builder session = connected(EmptyingSettings.connection(used, clientId), used.session(),
					retired);
			ConnectTextCheck check = new ConnectTextCheck(key, session.build().protocol());
			check.checkText("client-id", clientId);
			check.checkCredentials(new MqttCredentials(retired.getUsername(), retired.getPassword()));
			identities.retire(key, session.build(), session.clusterId());
			if (used.stores().deadLetters() == DeadLetterStorage.NONE && !retired.isDiscardMessages()) {
				throw new InvalidSettingException("discard-messages",
						"is false, but " + SessionSettings.prefix(used.session().name())
								+ "dead-letter.store is none, so that there is no place for the messages that wait in "
								+ "the session",
						"Set dead-letter.store to " + (used.isReplicated() ? "" : "embedded, ")
								+ "jdbc or topic, or this to true to lose them.");
			}
			List<TopicFilter> filters = PropertyValues.filters("filters", retired.getFilters(),
					"Set the exact filter that was subscribed, with $share/<group>/ if it was shared.");
			NetworkSettings network = NetworkMapper.map(retired, used.network(), session.build());
			if (retired.getProxy().getUrl() != null) {
				check.checkProxy(network.proxy());
			}
			return create(engine, session, network, key, filters, false, retired.isDiscardMessages(),
					"Name its exact filters in " + key + "filters, or set " + key
							+ "discard-messages=true to lose what waits in it.");
		}
		catch (InvalidSettingException ex) {
			throw new MqttConfigurationException(key + ex.key(), ex.reason(),
					ex.remedy().replace(SessionSettings.prefix(used.session().name()), key));
		}
	}

	/**
	 * Credentials and keys are for one broker: another one gets its own or none.
	 */
	private SessionSettings.Builder connected(SessionSettings.Builder builder, SessionSettings used,
			RetiredProperties retired) {
		String url = retired.getUrl();
		if (url != null) {
			builder.addresses(url)
				.clusterId(null)
				.credentials(MqttCredentialsProvider.NONE)
				.authenticator(null)
				.allowPlaintextCredentials(false)
				.sslSocketFactory(() -> null)
				.verifyHostname(true);
		}
		if (retired.getClusterId() != null) {
			builder.clusterId(retired.getClusterId());
		}
		if (url == null && builder.clusterId() == null && used.addresses().size() > 1) {
			throw new InvalidSettingException("url", "is missing, and the session '" + used.name() + "' has several",
					"Set the address of the broker that has the session, or cluster-id if they all share it.");
		}
		if (retired.getUsername() != null || retired.getPassword() != null) {
			builder.credentials(MqttCredentialsProvider.of(retired.getUsername(), retired.getPassword()))
				.authenticator(null);
		}
		if (retired.isAllowPlaintextCredentials()) {
			builder.allowPlaintextCredentials(true);
		}
		String bundle = retired.getSsl().getBundle();
		if (bundle != null && !bundle.isEmpty()) {
			builder.sslSocketFactory(sockets(bundle));
		}
		return retired.getSsl().isVerifyHostname() ? builder : builder.verifyHostname(false);
	}

	/** Made anew for each attempt, so that a reloaded bundle is used. */
	private Supplier<@Nullable SSLSocketFactory> sockets(String name) {
		Supplier<@Nullable SSLSocketFactory> sockets = () -> new BundleSocketFactory(
				this.bundles.getObject().getBundle(name), name);
		try {
			sockets.get();
		}
		catch (NoSuchSslBundleException ex) {
			throw new InvalidSettingException("ssl.bundle",
					"is '" + name + "', but there is no SSL bundle of that name",
					"Define it under spring.ssl.bundle, or correct the name.");
		}
		return sockets;
	}

	private Retirement create(SessionEngine engine, SessionSettings.Builder connection, NetworkSettings network,
			String key, List<TopicFilter> filters, boolean own, boolean discard, String remedy) {
		EngineSettings used = engine.settings();
		EngineSettings settings = EmptyingSettings.engine(used, connection, filters);
		SessionSettings session = settings.session();
		SessionStore store = this.stores.of(settings);
		SubscriptionLedger ledger = Objects.requireNonNull(store.ledger());
		return new Retirement(
				new RetiredSession(used.session().name(), session, Objects.requireNonNull(store.identity()), key,
						filters, used.router().unmatchedGrace(), own, discard, remedy),
				ledger, this.stores.claims(settings),
				(connector, address, protocol) -> new EmptyingEngine(
						EmptyingSettings.engine(used,
								connection.addresses(address).protocol(SessionProtocol.of(protocol)), filters),
						protocol, store, connector, this.clock, this::announce, own ? null : engine.template()),
				new PahoBrokerConnector(session.name(), this.clock, network, used.origin().trusted(this.customizers),
						this.threads::start),
				this.clock, this::announce, own ? engine::countStoredWork : () -> null);
	}

	/** Calls the listeners on a new thread, since all retirements share their threads. */
	private void announce(MqttSessionEvent event) {
		String name = "gobridge-mqtt-" + event.session() + "-events";
		ClassLoader loader = Thread.currentThread().getContextClassLoader();
		CompletableFuture.runAsync(() -> this.events.accept(event), (task) -> this.threads.start(name, loader, task))
			.join();
	}

}
