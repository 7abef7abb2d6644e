package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.autoconfigure.ssl.BundleReloads;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.engine.EnginePorts;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.ProvidedSessions;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.outbox.OutboxDecorator;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundles;

/** Creates the engine of a session from its settings and the application's beans. */
final class EngineFactory implements ProvidedSessions.Factory {

	private final SessionStores stores;

	private final EnginePorts ports;

	private final @Nullable LeaderRoles roles;

	private final @Nullable OutboxDecorator outboxDecorator;

	private final BundleReloads reloads;

	EngineFactory(SessionStores stores, EnginePorts ports, @Nullable LeaderRoles roles,
			@Nullable OutboxDecorator outboxDecorator, ObjectProvider<SslBundles> sslBundles) {
		this.stores = stores;
		this.ports = ports;
		this.roles = roles;
		this.outboxDecorator = outboxDecorator;
		this.reloads = new BundleReloads(sslBundles::getIfAvailable);
	}

	@Override
	public SessionEngine create(EngineSettings settings) {
		String name = settings.session().name();
		SessionStore store = this.stores.of(settings).decorate(name, this.outboxDecorator);
		SessionEngine engine = new SessionEngine(settings, store, this.ports);
		String role = settings.leaderRole();
		if (role != null && this.roles != null) {
			this.roles.announce(engine, role);
		}
		if (settings.provided()) {
			engine.degradations().customerView().enable();
		}
		this.reloads.follow(engine.session());
		return engine;
	}

	@Override
	public void release(EngineSettings settings) {
		this.reloads.forget(settings.session().name());
		this.stores.release(settings);
	}

}
