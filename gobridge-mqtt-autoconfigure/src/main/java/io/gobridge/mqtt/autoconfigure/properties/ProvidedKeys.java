package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ConcurrentHashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.SessionMode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Binds the keys of a provided session, which a topology provider declares at run time.
 * The application's end users may have entered the values, so no placeholder is resolved,
 * and no value is quoted in an error.
 */
public final class ProvidedKeys {

	private static final Logger logger = LoggerFactory.getLogger(ProvidedKeys.class);

	/** The removals that were logged. All provided sessions may have the same key. */
	private static final Set<String> warned = ConcurrentHashMap.newKeySet();

	private static final Set<ConfigurationPropertyName> NAMES = KeyPrefix.PROVIDED_KEYS.stream()
		.map(KnownKeys.ROOT::append)
		.collect(Collectors.toUnmodifiableSet());

	private static final Pattern INDEX = Pattern.compile("\\[\\d{1,4}]");

	private static final String PREFIX = KnownKeys.ROOT + ".";

	private ProvidedKeys() {
	}

	/**
	 * Binds the keys on top of the values that every named session inherits.
	 * @throws InvalidSettingException if a key is not allowed, or its value has the wrong
	 * type
	 */
	public static ConnectionProperties bind(Map<String, String> keys, Environment environment) {
		Map<String, String> prefixed = new LinkedHashMap<>();
		keys.forEach((key, value) -> {
			String removal = RemovedKeys.reason(ConfigurationPropertyName.adapt(PREFIX + key, '.'), false);
			if (removal == null) {
				prefixed.put(PREFIX + checked(key), value);
			}
			else if (warned.add(removal)) {
				logger.warn(RemovedKeys.warning(LogText.escaped(StringUtils.truncate(key)) + " of a provided session",
						removal));
			}
		});
		// Declare the source immutable, so that Spring Boot indexes it. Otherwise binding
		// a long list of subscriptions takes quadratic time, during which the changes to
		// all other provided sessions have to wait.
		Binder own = new Binder(
				ConfigurationPropertySources.from(new OriginTrackedMapPropertySource("provided", prefixed, true)));
		ConnectionProperties properties = SessionInheritance.inherited(Binder.get(environment),
				own.bind(PREFIX + "proxy.url", String.class).isBound());
		// Never fail fast: one end user's unreachable broker must not fail the whole
		// application.
		properties.getSession().setFailFast(false);
		boolean exclusive = properties.getSession().getMode() == SessionMode.EXCLUSIVE;
		Duration commonDelay = properties.getReconnect().getInitialDelay();
		try {
			own.bind(KnownKeys.ROOT, Bindable.ofInstance(properties), new EmptyValues()
				.apply(new BareZero().apply(new NoUnboundElementsBindHandler(BindHandler.DEFAULT))));
		}
		catch (BindException ex) {
			throw unbound(ex);
		}
		if (exclusive != (properties.getSession().getMode() == SessionMode.EXCLUSIVE)) {
			throw new InvalidSettingException("session.mode",
					"can be 'exclusive' only for all provided sessions, since it needs other stores",
					"Remove it, or set it directly under gobridge.mqtt.");
		}
		ProvidedTimes.limit(properties, commonDelay);
		return properties;
	}

	private static String checked(String key) {
		if (!NAMES.contains(ConfigurationPropertyName.adapt(PREFIX + INDEX.matcher(key).replaceAll(""), '.'))) {
			throw new InvalidSettingException(LogText.escaped(StringUtils.truncate(key)),
					"is not a key that a provided session may set",
					"Use those in docs/provided-sessions.md#keys, and set others for all sessions, directly under gobridge.mqtt.");
		}
		return key;
	}

	/**
	 * Translates a binding failure. The original exception is not kept as the cause,
	 * since its message quotes the value.
	 */
	private static InvalidSettingException unbound(BindException failure) {
		if (failure.getCause() instanceof UnboundConfigurationPropertiesException left) {
			return new InvalidSettingException(relative(left.getUnboundProperties().iterator().next().getName()),
					"has a missing or wrong index",
					"Number the elements of a list from [0], and give other keys one value.");
		}
		Class<?> type = failure.getTarget().getType().toClass();
		String expected = type.isEnum() ? "one of " + Arrays.toString(type.getEnumConstants()).toLowerCase(Locale.ROOT)
				: (type == Duration.class) ? "a duration such as 30s" : "a value of type " + type.getSimpleName();
		return new InvalidSettingException(relative(failure.getName()), "cannot be read",
				"Set it to " + expected + ".");
	}

	private static String relative(ConfigurationPropertyName name) {
		return name.subName(KnownKeys.ROOT.getNumberOfElements()).toString();
	}

}
