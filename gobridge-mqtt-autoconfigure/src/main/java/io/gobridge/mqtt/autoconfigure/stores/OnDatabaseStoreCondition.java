package io.gobridge.mqtt.autoconfigure.stores;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

import io.gobridge.mqtt.autoconfigure.properties.AliasPropertySource;
import io.gobridge.mqtt.autoconfigure.properties.MapEntries;
import io.gobridge.mqtt.autoconfigure.properties.MapEntryCache;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Whether any session keeps something in a database.
 */
public final class OnDatabaseStoreCondition extends SpringBootCondition {

	private static final List<String> KEYS = List.of("ledger.store", "dead-letter.store", "publish.outbox.store",
			"inbox.store");

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		ConditionMessage.Builder message = ConditionMessage.forCondition("GoBridge MQTT database store");
		for (String store : KEYS) {
			String key = find(context, store, "jdbc"::equalsIgnoreCase);
			if (key != null) {
				return ConditionOutcome.match(message.because(key + " is jdbc"));
			}
		}
		String mode = find(context, "session.mode", "exclusive"::equalsIgnoreCase);
		if (mode != null) {
			return ConditionOutcome.match(message.because(mode + " is exclusive"));
		}
		String preset = find(context, "preset", "replicated"::equalsIgnoreCase);
		return (preset != null) ? ConditionOutcome.match(message.because(preset + " is replicated"))
				: ConditionOutcome.noMatch(message.because("no store is jdbc"));
	}

	/** The full key of the first session that has such a value, or {@code null}. */
	static @Nullable String find(ConditionContext context, String key, Predicate<String> value) {
		List<MapEntries> maps = MapEntryCache.of(Objects.requireNonNull(context.getBeanFactory()))
			.get(ConfigurationPropertySources.get(context.getEnvironment()));
		AliasPropertySource.attach(context.getEnvironment(), maps);
		Binder binder = Binder.get(context.getEnvironment());
		List<String> prefixes = new ArrayList<>(List.of("gobridge.mqtt."));
		MapEntries.names(maps, MapEntries.SESSIONS)
			.forEach((session) -> prefixes.add("gobridge.mqtt.sessions" + session + "."));
		for (String prefix : prefixes) {
			ConfigurationPropertyName name = ConfigurationPropertyName.adapt(prefix + key, '.');
			if (value.test(binder.bind(name, Bindable.of(String.class)).orElse("").trim())) {
				return prefix + key;
			}
		}
		return null;
	}

}
