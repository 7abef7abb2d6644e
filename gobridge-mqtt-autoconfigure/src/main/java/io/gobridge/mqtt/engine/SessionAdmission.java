package io.gobridge.mqtt.engine;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the sessions that the topology providers declare are to run. A session
 * whose new entry is refused keeps its previous version, and a new entry never displaces
 * an existing session. For one thread at a time.
 */
public final class SessionAdmission {

	/**
	 * The valid session names. A name must work as a directory name on any operating
	 * system, as a part of a URL, and as a meter's tag.
	 */
	private static final Pattern FIT_NAME = Pattern.compile("(?i)(?!(con|prn|aux|nul|com\\d|lpt\\d)$)\\w[\\w.-]{0,63}");

	private final BiFunction<String, Map<String, String>, EngineSettings> settings;

	private final Predicate<String> reservedName;

	private final Supplier<List<EngineSettings>> existing;

	private final int maxSessions;

	/**
	 * Creates the admission rules.
	 * @param settings builds a session's settings from its name and keys, and throws if
	 * they are invalid
	 * @param reservedName whether a name would be mistaken for a configured session's
	 * @param existing all sessions, including those that are being retired
	 */
	public SessionAdmission(BiFunction<String, Map<String, String>, EngineSettings> settings,
			Predicate<String> reservedName, Supplier<List<EngineSettings>> existing, int maxSessions) {
		this.settings = settings;
		this.reservedName = reservedName;
		this.existing = existing;
		this.maxSessions = maxSessions;
	}

	/**
	 * Computes the sessions that are to run, without side effects. An unchanged entry
	 * keeps its {@link Version} object.
	 */
	Result admit(Map<String, Version> previous, Map<String, Map<String, String>> entries, Set<String> invalid) {
		Map<String, Version> wanted = new LinkedHashMap<>(previous);
		wanted.keySet().removeIf((name) -> !entries.containsKey(name) && !invalid.contains(name));
		Map<String, Cause> refused = new HashMap<>();
		entries.forEach((name, keys) -> {
			Version known = previous.get(name);
			Cause unfit = (known != null) ? null : refusalOfNew(name, wanted.size());
			if (unfit != null) {
				refused.put(name, unfit);
			}
			else if (known == null || !known.keys.equals(keys)) {
				try {
					wanted.put(name, new Version(keys, this.settings.apply(name, keys)));
				}
				catch (MqttConfigurationException ex) {
					// The entry is at fault: inherited keys were checked at the start.
					refused.put(name, Cause.own(cause(name, ex).summary()));
				}
				catch (RuntimeException ex) {
					refused.put(name, cause(name, ex));
				}
			}
		});
		// Repeat until no clash is left: a refused entry reverts to its previous version,
		// which may clash with another new entry.
		for (Map<String, Cause> clashes = clashes(previous, wanted); !clashes.isEmpty(); clashes = clashes(previous,
				wanted)) {
			refused.putAll(clashes);
			clashes.keySet().forEach((name) -> wanted.compute(name, (key, version) -> previous.get(key)));
		}
		return new Result(wanted, refused);
	}

	private @Nullable Cause refusalOfNew(String name, int sessions) {
		if (!FIT_NAME.matcher(name).matches()) {
			return Cause.own("its name is unfit. Use up to 64 ASCII letters, digits, underscores, dots and dashes, "
					+ "with no dot or dash at the beginning, and no name of a Windows device");
		}
		if (this.reservedName.test(name)) {
			return Cause.own(
					"its name is reserved for a configured session, whatever the case and punctuation. Choose another");
		}
		return (sessions < this.maxSessions) ? null
				: new Cause("there are " + this.maxSessions
						+ " provided sessions already. Remove one, or raise gobridge.mqtt.topology.max-sessions", null,
						"the application has reached gobridge.mqtt.topology.max-sessions");
	}

	private Map<String, Cause> clashes(Map<String, Version> previous, Map<String, Version> wanted) {
		List<EngineSettings> configured = this.existing.get()
			.stream()
			.filter((session) -> !session.provided())
			.toList();
		Map<String, Cause> clashes = new HashMap<>();
		wanted.forEach((name, version) -> {
			if (version != previous.get(name)) {
				Stream<EngineSettings> rivals = wanted.values()
					.stream()
					.filter((other) -> other != version && !wasFirst(version, other, previous))
					.map((other) -> other.settings);
				Stream.concat(configured.stream(), rivals)
					.flatMap((other) -> Stream.ofNullable(clash(version.settings, other)))
					.findFirst()
					.ifPresent((cause) -> clashes.put(name, cause));
			}
		});
		return clashes;
	}

	/**
	 * Whether, of two sessions that want the same name or client identifier, only the
	 * first already had it.
	 */
	private static boolean wasFirst(Version one, Version other, Map<String, Version> previous) {
		return had(one, other, previous) && !had(other, one, previous);
	}

	private static boolean had(Version one, Version other, Map<String, Version> previous) {
		Version before = previous.get(one.settings.session().name());
		return before != null && clash(before.settings, other.settings) != null;
	}

	/** Says why a session cannot run beside another, or returns {@code null}. */
	static @Nullable Cause clash(EngineSettings one, EngineSettings other) {
		String rival = other.session().name();
		if (one.session().name().equalsIgnoreCase(rival)) {
			return naming(rival, "its name differs only in case from that of {}. Choose another");
		}
		if (isSameClient(one, other)) {
			return naming(rival, "{} has the same client-id at the same broker, and the two would "
					+ "end each other's connections. Give it a client-id of its own");
		}
		return null;
	}

	/** Puts the rival in place of the braces. Only operators learn its name. */
	private static Cause naming(String rival, String text) {
		return new Cause(text.replace("{}", "the session '" + rival + "'"), null,
				text.replace("{}", "another session"));
	}

	static boolean isSameClient(EngineSettings one, EngineSettings other) {
		String clientId = one.session().clientId();
		return !clientId.isEmpty() && clientId.equals(other.session().clientId()) && shareBroker(one, other);
	}

	private static boolean shareBroker(EngineSettings one, EngineSettings other) {
		String cluster = one.stores().clusterId();
		return (cluster != null && cluster.equals(other.stores().clusterId()))
				|| addresses(one).anyMatch((own) -> addresses(other).anyMatch((rival) -> isOneBroker(own, rival)));
	}

	private static Stream<BrokerAddress> addresses(EngineSettings settings) {
		return settings.session().addresses().stream().map(BrokerAddress::parse);
	}

	/**
	 * Guesses whether two addresses reach the same broker. On one host, different ports
	 * with different schemes are taken for listeners of one broker. With the same scheme,
	 * they are taken for separate brokers, as at a hosting provider.
	 */
	private static boolean isOneBroker(BrokerAddress one, BrokerAddress other) {
		boolean sameHost = one.host().equalsIgnoreCase(other.host()) || (one.isLoopback() && other.isLoopback());
		boolean sameScheme = one.tls() == other.tls() && one.webSocket() == other.webSocket();
		return sameHost && (one.port() == other.port() || !sameScheme);
	}

	/**
	 * Turns a failure into the cause of a refusal. Keys are named without their prefix,
	 * as in the provider's map.
	 */
	static Cause cause(String session, RuntimeException failure) {
		if (failure instanceof MqttConfigurationException invalid) {
			String text = invalid.key() + " " + invalid.reason() + ". " + invalid.action();
			return Cause.open(text.replace(SessionSettings.prefix(session), ""));
		}
		return Cause.of("its creation threw", failure);
	}

	/** The sessions that are to run, and the causes of refusals, by name. */
	record Result(Map<String, Version> wanted, Map<String, Cause> refused) {
	}

	/**
	 * The keys and settings of an accepted entry. Not a record, since a record's
	 * {@code toString()} would show the password.
	 */
	static final class Version {

		private final Map<String, String> keys;

		private final EngineSettings settings;

		private Version(Map<String, String> keys, EngineSettings settings) {
			this.keys = keys;
			this.settings = settings;
		}

		EngineSettings settings() {
			return this.settings;
		}

	}

}
