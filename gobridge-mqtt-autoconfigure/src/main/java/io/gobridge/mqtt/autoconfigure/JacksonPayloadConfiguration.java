package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.route.json.CborPayloadFormat;
import io.gobridge.mqtt.route.json.JsonPayloadFormat;
import io.gobridge.mqtt.route.json.JsonPayloadWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.cbor.CBORMapper;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * JSON and CBOR payloads with Jackson 3 and the application's mapper: the configured one,
 * or else the primary or only one.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(JsonMapper.class)
class JacksonPayloadConfiguration {

	private static final Logger logger = LoggerFactory.getLogger(JacksonPayloadConfiguration.class);

	private static final String KEY = "gobridge.mqtt.json-mapper";

	@Bean
	@ConditionalOnMissingBean
	PayloadCodec mqttPayloadCodec(ListableBeanFactory beanFactory, ObjectProvider<JsonMapper> mapper,
			ObjectProvider<CborPayloadFormat> cbor, MqttProperties properties, Environment environment) {
		JsonMapper json = mapper(beanFactory, mapper, properties.getJsonMapper());
		return new PayloadCodec(new JsonPayloadFormat(json, cbor.getIfAvailable(), configured(environment)),
				new JsonPayloadWriter(json));
	}

	private static Predicate<String> configured(Environment environment) {
		Binder binder = Binder.get(environment);
		Map<String, Boolean> known = new ConcurrentHashMap<>();
		return (name) -> known.computeIfAbsent(name,
				(key) -> binder.bind("spring.jackson." + key, String.class).isBound());
	}

	private static JsonMapper mapper(ListableBeanFactory beanFactory, ObjectProvider<JsonMapper> mapper,
			@Nullable String name) {
		List<String> names = List.of(beanFactory.getBeanNamesForType(JsonMapper.class));
		if (name != null) {
			if (!names.contains(name)) {
				throw new MqttConfigurationException(KEY,
						"is '" + name + "', but there is no bean of type JsonMapper with that name",
						"Set it to one of " + names + ", or remove it.");
			}
			return beanFactory.getBean(name, JsonMapper.class);
		}
		JsonMapper unique = mapper.getIfUnique();
		if (unique != null) {
			return unique;
		}
		if (!names.isEmpty()) {
			logger.warn(
					"JSON payloads are converted with a JsonMapper of our own, with its defaults: the application has "
							+ "several, {}, and none is primary. Name one in {}, or mark one as @Primary",
					names, KEY);
		}
		return JsonMapper.builder().build();
	}

	/** Boot's mapper for CBOR has the same settings and modules as the one for JSON. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(CBORMapper.class)
	static class Cbor {

		@Bean
		CborPayloadFormat mqttCborPayloadFormat(ObjectProvider<CBORMapper> mapper, Environment environment) {
			return new CborPayloadFormat(mapper.getIfUnique(CBORMapper::new), configured(environment));
		}

	}

}
