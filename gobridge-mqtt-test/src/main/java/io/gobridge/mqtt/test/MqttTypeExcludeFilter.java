package io.gobridge.mqtt.test;

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.util.Set;

import io.gobridge.mqtt.autoconfigure.MqttSessionCustomizer;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.MqttHandler;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.test.context.filter.annotation.StandardAnnotationCustomizableTypeExcludeFilter;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.convert.converter.GenericConverter;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.core.type.classreading.MetadataReaderFactory;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.validation.Validator;

/**
 * Finds the beans for an {@link MqttTest @MqttTest}: those that have or provide routes,
 * and those that intercept, convert and validate messages.
 */
final class MqttTypeExcludeFilter extends StandardAnnotationCustomizableTypeExcludeFilter<MqttTest> {

	/** By name, since Jackson is optional. */
	private static final Set<String> JSON = Set.of("org.springframework.boot.jackson.JacksonComponent",
			"org.springframework.boot.jackson.JacksonMixin");

	private static final Set<Class<?>> KNOWN = Set.of(MessageConverter.class, HandlerMethodArgumentResolver.class,
			Converter.class, GenericConverter.class, Validator.class, MqttFailureHandler.class,
			MqttHandlerInterceptor.class, MqttSessionCustomizer.class, MqttTopologyProvider.class);

	private final @Nullable ClassLoader classLoader;

	MqttTypeExcludeFilter(Class<?> testClass) {
		super(testClass);
		this.classLoader = testClass.getClassLoader();
	}

	@Override
	protected boolean defaultInclude(MetadataReader metadataReader, MetadataReaderFactory metadataReaderFactory)
			throws IOException {
		AnnotationMetadata type = metadataReader.getAnnotationMetadata();
		return super.defaultInclude(metadataReader, metadataReaderFactory) || JSON.stream().anyMatch(type::isAnnotated)
				|| hasRoutes(type.getClassName());
	}

	/**
	 * Searches by reflection, as the application does: a class file shows neither what
	 * the class inherits nor which of its annotations are repeated.
	 */
	private boolean hasRoutes(String className) {
		try {
			Class<?> type = ClassUtils.forName(className, this.classLoader);
			return declaresRoute(type) || !MethodIntrospector
				.selectMethods(type, (ReflectionUtils.MethodFilter) MqttTypeExcludeFilter::declaresRoute)
				.isEmpty();
		}
		catch (ClassNotFoundException | LinkageError | IllegalStateException ex) {
			// It refers to an optional class that is missing.
			return false;
		}
	}

	/**
	 * A handler without a route counts, so that it fails the test as it fails the start.
	 */
	private static boolean declaresRoute(AnnotatedElement element) {
		MergedAnnotations annotations = MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY);
		return annotations.isPresent(MqttRoute.class) || annotations.isPresent(MqttHandler.class);
	}

	@Override
	protected Set<Class<?>> getKnownIncludes() {
		return KNOWN;
	}

}
