package io.gobridge.mqtt.autoconfigure.properties;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;

/**
 * Gives a named session the settings directly under {@code gobridge.mqtt}, before its own
 * keys are bound: all except those for its identity, its broker, and what it left behind
 * there. Settings of the session itself override inherited ones; lists are replaced as a
 * whole.
 */
public final class SessionInheritance implements ConfigurationPropertiesBindHandlerAdvisor {

	private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("gobridge.mqtt");

	private static final ConfigurationPropertyName SESSIONS = ROOT.append("sessions");

	private static final ConfigurationPropertyName PROXY = ROOT.append("proxy");

	private static final Set<ConfigurationPropertyName> OWN = Stream
		.of("url", "cluster-id", "client-id", "client-id-suffix", "assert-stable-identity", "username", "password",
				"allow-plaintext-credentials", "ssl", "session.will", "session.birth", "session.clean-start",
				"subscriptions", "ledger.baseline", "ledger.unknown-history", "publish.reply-topic",
				"publish.outbox.name", "store.import-from", "exclusive", "retired", "routes")
		.map(ROOT::append)
		.collect(Collectors.toUnmodifiableSet());

	@Override
	public BindHandler apply(BindHandler bindHandler) {
		return new AbstractBindHandler(bindHandler) {

			@Override
			public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target,
					BindContext context) {
				Bindable<T> session = SESSIONS.isParentOf(name) ? inheriting(name, target, context) : target;
				return super.onStart(name, session, context);
			}

		};
	}

	private static <T> Bindable<T> inheriting(ConfigurationPropertyName session, Bindable<T> target,
			BindContext context) {
		Class<?> type = target.getType().resolve();
		if (type != ConnectionProperties.class) {
			return target;
		}
		// Credentials are for one proxy.
		boolean ownProxy = context.getBinder().bind(session.append("proxy.url"), Bindable.of(String.class)).isBound();
		@SuppressWarnings("unchecked")
		T existing = (T) inherited(context.getBinder(), ownProxy);
		return target.withExistingValue(existing);
	}

	static ConnectionProperties inherited(Binder binder, boolean ownProxy) {
		ConnectionProperties inherited = binder.bindOrCreate(ROOT, Bindable.of(ConnectionProperties.class),
				new EmptyValues().apply(new BareZero().apply(new InheritedKeys(ownProxy))));
		inherited.getSession().inherited();
		inherited.getInbox().inherited();
		return inherited;
	}

	/**
	 * The key where a setting of a session was written.
	 * @param key the key of the session
	 * @return the key directly under {@code gobridge.mqtt} if the session has inherited
	 * it, else the key itself
	 */
	public static String written(String key, Environment environment) {
		ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
		int prefix = SESSIONS.getNumberOfElements() + 1;
		if (!SESSIONS.isAncestorOf(name) || name.getNumberOfElements() <= prefix) {
			return key;
		}
		ConfigurationPropertyName common = ROOT.append(name.subName(prefix));
		return (isInherited(common) && !isSet(name, environment) && isSet(common, environment)) ? common.toString()
				: key;
	}

	/** Whether named sessions inherit a key directly under {@code gobridge.mqtt}. */
	public static boolean isInherited(ConfigurationPropertyName key) {
		return OWN.stream().noneMatch((own) -> own.equals(key) || own.isAncestorOf(key));
	}

	private static boolean isSet(ConfigurationPropertyName name, Environment environment) {
		for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
			if (source.getConfigurationProperty(name) != null
					|| source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Leaves out keys that are not inherited.
	 */
	private record InheritedKeys(boolean ownProxy) implements BindHandler {

		@Override
		public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target,
				BindContext context) {
			return (OWN.contains(name) || (this.ownProxy && PROXY.equals(name))) ? null : target;
		}

	}

}
