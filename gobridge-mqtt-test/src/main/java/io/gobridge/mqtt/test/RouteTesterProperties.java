package io.gobridge.mqtt.test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.autoconfigure.properties.AliasPropertySource;
import io.gobridge.mqtt.autoconfigure.properties.EntryName;
import io.gobridge.mqtt.autoconfigure.properties.MapEntries;

import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.support.TestPropertySourceUtils;

/**
 * Overrides production settings that a test without a broker cannot use, or would have to
 * wait for. Properties set by the test itself win, except those that make a session a
 * replica: the tester has one connection, and no inbox that a lease could guard.
 */
final class RouteTesterProperties {

	private static final String PREFIX = "gobridge.mqtt";

	private static final String NO_WAIT = "1ms";

	/** Lets a few probes pass, and ends well within the time that the tester waits. */
	private static final String OUTAGE_TIMEOUT = "5s";

	private final ConfigurableEnvironment environment;

	private final Binder binder;

	private final Map<String, Object> properties = new LinkedHashMap<>();

	/** What overrides even the properties of the test. */
	private final Map<String, Object> enforced = new LinkedHashMap<>();

	RouteTesterProperties(ConfigurableEnvironment environment) {
		this.environment = environment;
		this.binder = Binder.get(environment);
	}

	void contribute(Path store) {
		List<MapEntries> maps = MapEntries.of(this.environment);
		AliasPropertySource.attach(this.environment, maps);
		List<String> sessions = new ArrayList<>(List.of(PREFIX));
		MapEntries.names(maps, MapEntries.SESSIONS).forEach((name) -> sessions.add(PREFIX + ".sessions" + name));
		for (String session : sessions) {
			this.properties.put(session + ".auto-startup", false);
			this.properties.put(session + ".store.path", store.toString());
			// An import would move records from a database to the temporary store.
			this.properties.put(session + ".store.import-from", "");
			this.properties.put(session + ".reconnect.initial-delay", NO_WAIT);
			this.properties.put(session + ".reconnect.max-delay", NO_WAIT);
			this.properties.put(session + ".route.retry.initial-interval", NO_WAIT);
			this.properties.put(session + ".route.retry.max-interval", NO_WAIT);
			this.properties.put(session + ".route.outage-timeout", OUTAGE_TIMEOUT);
			for (String place : List.of("ledger", "dead-letter", "publish.outbox")) {
				replace(session + "." + place + ".store", "jdbc", "embedded");
			}
			if (is(session + ".session.mode", "exclusive")) {
				this.enforced.put(session + ".session.mode", "persistent");
				this.enforced.put(session + ".inbox.enabled", true);
			}
			enforce(session + ".preset", "replicated", "resilient");
			enforce(session + ".inbox.store", "jdbc", "embedded");
			this.enforced.put(session + ".publish.own-connection", false);
		}
		for (EntryName route : MapEntries.names(maps, "routes")) {
			replace(PREFIX + ".routes" + route + ".retry.initial-interval", NO_WAIT);
			replace(PREFIX + ".routes" + route + ".retry.max-interval", NO_WAIT);
		}
		// Each message asks the providers. A call in between could meet a mock that the
		// test is stubbing.
		this.properties.put(PREFIX + ".topology.refresh-interval", "1d");
		MutablePropertySources sources = this.environment.getPropertySources();
		MapPropertySource own = new MapPropertySource("mqttRouteTester", this.properties);
		if (sources.contains(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME)) {
			sources.addAfter(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME, own);
		}
		else {
			sources.addFirst(own);
		}
		sources.addFirst(new MapPropertySource("mqttRouteTesterWithoutReplicas", this.enforced));
		// The tester sends one message at a time, so it keeps the order itself. A future
		// that one test leaves unfinished must not hold up its topic in the next.
		sources.addLast(new MapPropertySource("mqttRouteTesterDefaults",
				Map.of("spring.application.name", "test", PREFIX + ".route.await-completion", false)));
	}

	private BindResult<String> configured(String key) {
		return this.binder.bind(ConfigurationPropertyName.adapt(key, '.'), Bindable.of(String.class));
	}

	private void replace(String key, String value) {
		if (configured(key).isBound()) {
			this.properties.put(key, value);
		}
	}

	private void replace(String key, String replaced, String value) {
		if (is(key, replaced)) {
			this.properties.put(key, value);
		}
	}

	private void enforce(String key, String replaced, String value) {
		if (is(key, replaced)) {
			this.enforced.put(key, value);
		}
	}

	private boolean is(String key, String value) {
		return value.equalsIgnoreCase(configured(key).orElse("").trim());
	}

}
