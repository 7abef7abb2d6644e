package io.gobridge.mqtt.baseline;

import java.beans.PropertyDescriptor;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.KeyPrefix;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DataSizeUnit;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.Resource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.unit.DataSize;
import org.springframework.util.unit.DataUnit;

/**
 * Describes configuration keys with their types, defaults and units. It walks the bound
 * classes, as the configuration metadata has neither units nor keys under maps and lists.
 */
final class PropertySurface {

	private final Surface surface = new Surface();

	private PropertySurface() {
	}

	static Surface of(ApplicationContext context) throws IOException {
		PropertySurface keys = new PropertySurface();
		for (ConfigurationPropertiesBean bean : ConfigurationPropertiesBean.getAll(context).values()) {
			if (isGroup(bean.getInstance().getClass())) {
				keys.describeGroup(bean.getAnnotation().prefix(), bean.getInstance().getClass(), null);
			}
		}
		keys.describeDocumentedDefaults(context);
		KeyPrefix.PROVIDED_KEYS.forEach((key) -> keys.surface.add("provided session " + key));
		return keys.surface;
	}

	private void describeGroup(String prefix, Class<?> type, Object existing) {
		if (type.isRecord()) {
			for (Parameter parameter : BeanUtils.getResolvableConstructor(type).getParameters()) {
				DefaultValue value = parameter.getAnnotation(DefaultValue.class);
				describe(key(prefix, parameter.getName()), ResolvableType.forType(parameter.getParameterizedType()),
						(value != null) ? List.of(value.value()) : null, parameter);
			}
			return;
		}
		Object group = (existing != null) ? existing : BeanUtils.instantiateClass(type);
		for (PropertyDescriptor property : BeanUtils.getPropertyDescriptors(type)) {
			Method getter = property.getReadMethod();
			if (getter != null
					&& (property.getWriteMethod() != null || !BeanUtils.isSimpleValueType(getter.getReturnType())
							&& getter.getReturnType() != Duration.class && getter.getReturnType() != DataSize.class)) {
				ReflectionUtils.makeAccessible(getter);
				Field field = ReflectionUtils.findField(type, property.getName());
				describe(key(prefix, property.getName()), ResolvableType.forMethodReturnType(getter),
						ReflectionUtils.invokeMethod(getter, group), (field != null) ? field : getter);
			}
		}
	}

	private void describe(String key, ResolvableType type, Object value, AnnotatedElement source) {
		Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.toClass());
		if (isGroup(raw)) {
			describeGroup(key, raw, value);
			return;
		}
		this.surface.add(key, (value != null) ? "default '" + value + "'" : "unset");
		if (Map.class.isAssignableFrom(raw)) {
			describe(key + ".*", type.asMap().getGeneric(1), null, source);
		}
		else if (Collection.class.isAssignableFrom(raw)) {
			describe(key + "[]", type.asCollection().getGeneric(0), null, source);
		}
		else if (raw.isEnum()) {
			Stream.of(raw.getEnumConstants())
				.forEach((any) -> this.surface.add(key, "accepts " + ((Enum<?>) any).name()));
		}
		else {
			this.surface.add(key, raw.getSimpleName());
		}
		if (raw == Duration.class) {
			DurationUnit unit = source.getAnnotation(DurationUnit.class);
			this.surface.add(key, "unit " + ((unit != null) ? unit.value() : ChronoUnit.MILLIS).name());
		}
		if (raw == DataSize.class) {
			DataSizeUnit unit = source.getAnnotation(DataSizeUnit.class);
			this.surface.add(key, "unit " + ((unit != null) ? unit.value() : DataUnit.BYTES).name());
		}
	}

	/**
	 * Adds the defaults that are applied after binding, which only the configuration
	 * metadata states.
	 */
	private void describeDocumentedDefaults(ApplicationContext context) throws IOException {
		for (Resource metadata : context.getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
			for (JsonNode property : JsonMapper.shared()
				.readTree(metadata.getContentAsByteArray())
				.path("properties")) {
				String key = property.path("name").asString();
				Set<String> traits = this.surface.traits(key);
				if (property.has("defaultValue") && (traits.contains("unset") || traits.contains("default '[]'")
						|| key.startsWith("management.") && key.contains("mqtt") && !key.contains(".cache."))) {
					this.surface.add(key, "documented default " + property.get("defaultValue"));
				}
			}
		}
	}

	private static boolean isGroup(Class<?> type) {
		return type.getName().startsWith("io.gobridge.") && !type.isEnum();
	}

	private static String key(String prefix, String property) {
		return prefix + "." + DataObjectPropertyName.toDashedForm(property);
	}

}
