package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.autoconfigure.ssl.ReloadedBundle;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.engine.EnginePorts;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.outbox.OutboxDecorator;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;

/** Creates the engine of a session from its settings and the application's beans. */
final class EngineFactory {

	private final SessionStores stores;

	private final EnginePorts ports;

	private final @Nullable SessionElections elections;

	private final @Nullable OutboxDecorator outboxDecorator;

	private final ObjectProvider<SslBundles> sslBundles;

	EngineFactory(SessionStores stores, EnginePorts ports, @Nullable SessionElections elections,
			@Nullable OutboxDecorator outboxDecorator, ObjectProvider<SslBundles> sslBundles) {
		this.stores = stores;
		this.ports = ports;
		this.elections = elections;
		this.outboxDecorator = outboxDecorator;
		this.sslBundles = sslBundles;
	}

	/** Opens and starts nothing. */
	SessionEngine create(EngineSettings settings) {
		SessionStore store = this.stores.of(settings).decorate(settings.session().name(), this.outboxDecorator);
		SessionEngine engine = new SessionEngine(settings, store, SessionElections.of(settings, this.elections),
				this.ports);
		if (settings.session().sslSocketFactory() instanceof ReloadedBundle bundle) {
			this.sslBundles.ifAvailable((bundles) -> bundle.follow(bundles, engine.session()));
		}
		return engine;
	}

}
