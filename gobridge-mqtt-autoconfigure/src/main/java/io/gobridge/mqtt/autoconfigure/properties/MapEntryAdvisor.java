package io.gobridge.mqtt.autoconfigure.properties;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * Binds each entry of a map such as {@code sessions} once, even if property sources spell
 * its name differently, as in {@code plant-a} and {@code PLANTA}.
 *
 * @param cache finds the {@link MapEntries} in the property sources
 * @param keyCheck called with the property sources and their map entries before anything
 * is bound
 */
public record MapEntryAdvisor(MapEntryCache cache,
		BiConsumer<Iterable<ConfigurationPropertySource>, List<MapEntries>> keyCheck)
		implements
			ConfigurationPropertiesBindHandlerAdvisor {

	private static final Logger logger = LoggerFactory.getLogger(MapEntryAdvisor.class);

	@Override
	public BindHandler apply(BindHandler bindHandler) {
		return new Handler(bindHandler);
	}

	private final class Handler extends AbstractBindHandler {

		private final Map<ConfigurationPropertyName, Set<EntryName>> entries = new HashMap<>();

		private List<MapEntries> maps = List.of();

		private List<ConfiguredKey> removed = List.of();

		Handler(BindHandler parent) {
			super(parent);
		}

		@Override
		public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target,
				BindContext context) {
			if (target.getType().resolve() == MqttProperties.class && context.getDepth() == 0) {
				this.maps = MapEntryAdvisor.this.cache.get(context.getSources());
				MapEntryAdvisor.this.keyCheck.accept(context.getSources(), this.maps);
				this.removed = ConfiguredKey.below(KnownKeys.ROOT, context.getSources())
					.stream()
					.filter((key) -> RemovedKeys.reason(key) != null)
					.toList();
				for (MapEntries map : this.maps) {
					this.entries.put(ConfigurationPropertyName.of(map.prefix()), Set.copyOf(map.names()));
					map.ambiguities().forEach(logger::warn);
				}
			}
			Set<EntryName> names = (name.getNumberOfElements() == EntryName.INDEX + 1)
					? this.entries.get(name.getParent()) : null;
			if (names != null && !names.contains(EntryName.in(name, 1))) {
				return null;
			}
			// Do not bind a single value as a whole entry. A key such as sessions.url is
			// a mistake: it lacks the entry's name.
			return super.onStart(name,
					(names != null) ? target.withBindRestrictions(Bindable.BindRestriction.NO_DIRECT_PROPERTY) : target,
					context);
		}

		@Override
		public void onFinish(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
				@Nullable Object result) throws Exception {
			if (context.getDepth() == 0) {
				// Mark removed keys, aliases and their original keys as bound, or Spring
				// Boot would report them as unknown.
				this.removed.forEach((key) -> super.onSuccess(key.name(), Bindable.of(Object.class), context, ""));
				this.maps.forEach((map) -> map.aliases().forEach((key, alias) -> {
					Bindable<Object> any = Bindable.of(Object.class);
					super.onSuccess(key.name(), any, context, alias);
					super.onSuccess(ConfigurationPropertyName.adapt(alias, '.'), any, context, alias);
				}));
			}
			super.onFinish(name, target, context, result);
		}

	}

}
