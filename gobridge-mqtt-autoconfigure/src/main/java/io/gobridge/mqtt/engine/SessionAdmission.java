package io.gobridge.mqtt.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the sessions that the topology providers declare are to run. An entry
 * is the providers' declaration of one session. If a session's new entry is refused, the
 * session keeps its previous settings. For one thread at a time.
 * <p>
 * Two sessions clash if they want the same client identifier at the same broker, or if
 * their names differ only in case. A configured session always wins a clash. Between two
 * provided sessions, the winner is the session that has connected with that identifier or
 * name before, or else the session that already runs.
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
	 * The valid entries that were refused because they clash with another session. They
	 * are cached so that their properties need not be bound again for each answer of the
	 * providers. Invalid entries are not cached, since they can become valid, as when a
	 * missing SSL bundle appears.
	 */
	private Map<String, Version> outranked = Map.of();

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
	 * Computes the sessions that are to run. An unchanged entry keeps its {@link Version}
	 * object.
	 * @param accepted the stored records that decide clashes; see {@link Rivals#records}
	 */
	Result admit(Map<String, Version> previous, Map<String, Map<String, String>> entries, Set<String> invalid,
			Map<String, Optional<BrokerClient>> accepted) {
		Round round = new Round(previous, accepted);
		round.wanted.keySet().removeIf((name) -> !entries.containsKey(name) && !invalid.contains(name));
		Map<String, Map<String, String>> left = new LinkedHashMap<>(entries);
		// Repeat, since a session that loses a clash makes room for an entry that
		// exceeded max-sessions.
		do {
			left.entrySet().removeIf((entry) -> round.enter(entry.getKey(), entry.getValue()));
			round.settleClashes();
		}
		while (!left.isEmpty() && round.wanted.size() < this.maxSessions && round.isDecided());
		Cause full = new Cause(
				"there are " + this.maxSessions
						+ " provided sessions already. Remove one, or raise gobridge.mqtt.topology.max-sessions",
				null, "the application has reached gobridge.mqtt.topology.max-sessions");
		left.keySet().forEach((name) -> round.refused.put(name, full));
		round.bound.values().removeAll(round.wanted.values());
		this.outranked = round.bound;
		return new Result(round.wanted, round.refused, round.rivals, round.isDecided());
	}

	private Version bind(String name, Map<String, String> keys) {
		Version known = this.outranked.get(name);
		return (known != null && known.keys.equals(keys)) ? known : new Version(keys, this.settings.apply(name, keys));
	}

	/**
	 * Returns why a provided session cannot have this name, or {@code null} if it can.
	 */
	@Nullable Cause refusalOfName(String name) {
		if (!FIT_NAME.matcher(name).matches()) {
			return Cause.own("its name is unfit. Use up to 64 ASCII letters, digits, underscores, dots and dashes, "
					+ "with no dot or dash at the beginning, and no name of a Windows device");
		}
		if (this.reservedName.test(name)) {
			return Cause.own(
					"its name is reserved for a configured session, whatever the case and punctuation. Choose another");
		}
		return null;
	}

	/** Returns why two sessions cannot run side by side, or {@code null} if they can. */
	static @Nullable Cause clash(EngineSettings one, EngineSettings other) {
		String rival = other.session().name();
		if (one.session().name().equalsIgnoreCase(rival)) {
			return naming(rival, (name) -> "its name differs only in case from that of " + name + ". Choose another");
		}
		if (isSameClient(one, other)) {
			return naming(rival, (name) -> name + " has the same client-id at the same broker, and the two would "
					+ "end each other's connections. Give it a client-id of its own");
		}
		return null;
	}

	/**
	 * Builds the cause of a refusal. Its text for operators names the other session, and
	 * its text for the customer does not.
	 */
	private static Cause naming(String rival, UnaryOperator<String> text) {
		return new Cause(text.apply("the session '" + rival + "'"), null, text.apply("another session"));
	}

	static boolean isSameClient(EngineSettings one, EngineSettings other) {
		// Comparing the identifiers first spares parsing the addresses of every pair.
		return one.session().clientId().equals(other.session().clientId())
				&& BrokerClient.of(one).isSameAs(BrokerClient.of(other));
	}

	/**
	 * Turns a failure into the cause of a refusal. The text names configuration keys
	 * without their prefix, as the provider writes them.
	 */
	static Cause cause(String session, RuntimeException failure) {
		if (failure instanceof MqttConfigurationException invalid) {
			String text = invalid.key() + " " + invalid.reason() + ". " + invalid.action();
			return Cause.open(KeyPrefix.ofProvided(session).spell(text));
		}
		return Cause.of("its creation threw", failure);
	}

	/** The working state of one call of {@link #admit}. */
	private final class Round {

		private final Map<String, Version> previous;

		private final Map<String, Optional<BrokerClient>> accepted;

		private final Map<String, Version> wanted;

		private final Map<String, Cause> refused = new HashMap<>();

		private final Map<String, Version> bound = new HashMap<>();

		private final Set<String> rivals = new HashSet<>();

		Round(Map<String, Version> previous, Map<String, Optional<BrokerClient>> accepted) {
			this.previous = previous;
			this.accepted = accepted;
			this.wanted = new LinkedHashMap<>(previous);
		}

		/**
		 * Accepts or refuses an entry. Returns {@code false}, and does neither, if the
		 * entry is new and {@code max-sessions} is reached.
		 */
		boolean enter(String name, Map<String, String> keys) {
			Version known = this.previous.get(name);
			Cause unfit = (known != null) ? null : refusalOfName(name);
			if (unfit != null) {
				this.refused.put(name, unfit);
			}
			else if (known == null && this.wanted.size() >= SessionAdmission.this.maxSessions) {
				return false;
			}
			else if (known == null || !known.keys.equals(keys)) {
				try {
					this.wanted.put(name, this.bound.computeIfAbsent(name, (absent) -> bind(name, keys)));
				}
				catch (MqttConfigurationException ex) {
					// The customer may see this error, because it concerns the customer's
					// own entry. The inherited settings were already validated at
					// startup.
					this.refused.put(name, Cause.own(cause(name, ex).summary()));
				}
				catch (RuntimeException ex) {
					this.refused.put(name, cause(name, ex));
				}
			}
			return true;
		}

		/**
		 * Refuses sessions until no clash is left. A refused session reverts to its
		 * previous settings. These may clash with another new entry, so the check is
		 * repeated.
		 */
		void settleClashes() {
			for (Map<String, Cause> losers = losers(); !losers.isEmpty(); losers = losers()) {
				this.refused.putAll(losers);
				losers.keySet()
					.forEach((name) -> this.wanted.computeIfPresent(name,
							(key, version) -> isNew(version) ? this.previous.get(key) : null));
			}
		}

		private boolean isNew(Version version) {
			return version != this.previous.get(version.name());
		}

		private Map<String, Cause> losers() {
			List<EngineSettings> configured = SessionAdmission.this.existing.get()
				.stream()
				.filter((session) -> !session.provided())
				.toList();
			List<Version> entered = this.wanted.values().stream().filter(this::isNew).toList();
			Map<String, Cause> losers = new HashMap<>();
			for (Version version : entered) {
				configured.stream()
					.flatMap((other) -> Stream.ofNullable(clash(version.settings, other)))
					.findFirst()
					.ifPresent((cause) -> losers.put(version.name(), cause));
			}
			if (losers.isEmpty()) {
				List<Version> others = new ArrayList<>(this.wanted.values());
				for (Version version : entered) {
					others.remove(version);
					for (Version other : others) {
						compare(version, other, losers);
						compare(other, version, losers);
					}
				}
			}
			return losers;
		}

		private void compare(Version one, Version other, Map<String, Cause> losers) {
			Cause clash = clash(one.settings, other.settings);
			if (clash != null) {
				this.rivals.add(one.name());
				if (!wins(one, other)) {
					losers.putIfAbsent(one.name(),
							(areKnown(one, other) || had(other, one)) ? clash : naming(other.name(), (rival) -> rival
									+ " has the same client-id or name. Both wait until the store shows which of them came first"));
				}
			}
		}

		private boolean areKnown(Version one, Version other) {
			return this.accepted.containsKey(one.name()) && this.accepted.containsKey(other.name());
		}

		private boolean wins(Version one, Version other) {
			return (areKnown(one, other) && wasAccepted(one, other) != wasAccepted(other, one))
					? wasAccepted(one, other) : had(one, other) && !had(other, one);
		}

		/**
		 * Whether the stored record shows that a broker has accepted {@code one} with the
		 * name or client identifier that both sessions want.
		 */
		private boolean wasAccepted(Version one, Version other) {
			return this.accepted.getOrDefault(one.name(), Optional.empty())
				.filter((client) -> one.name().equalsIgnoreCase(other.name())
						|| (client.isSameAs(BrokerClient.of(one.settings))
								&& client.isSameAs(BrokerClient.of(other.settings))))
				.isPresent();
		}

		/**
		 * Whether {@code one} already runs with the name or client identifier that
		 * {@code other} wants.
		 */
		private boolean had(Version one, Version other) {
			Version before = this.previous.get(one.name());
			return before != null && clash(before.settings, other.settings) != null;
		}

		boolean isDecided() {
			return this.accepted.keySet().containsAll(this.rivals);
		}

	}

	/**
	 * The sessions that are to run, and the causes of refusals, by name.
	 *
	 * @param rivals the provided sessions that have clashed with one another
	 * @param decided whether all rivals have been looked up in the store
	 */
	record Result(Map<String, Version> wanted, Map<String, Cause> refused, Set<String> rivals, boolean decided) {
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

		String name() {
			return this.settings.session().name();
		}

		EngineSettings settings() {
			return this.settings;
		}

	}

}
