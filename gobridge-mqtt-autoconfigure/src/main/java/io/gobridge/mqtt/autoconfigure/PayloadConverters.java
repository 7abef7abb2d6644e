package io.gobridge.mqtt.autoconfigure;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TimeZone;

import io.gobridge.mqtt.route.PayloadFormat;
import io.gobridge.mqtt.route.payload.RouteConversionService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.convert.converter.Converter;
import org.springframework.core.convert.converter.ConverterFactory;
import org.springframework.core.convert.converter.GenericConverter;
import org.springframework.core.convert.support.GenericConversionService;
import org.springframework.core.env.Environment;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.messaging.converter.CompositeMessageConverter;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.StringMessageConverter;

/**
 * Converts payloads: first with the application's converters, then with the built-in
 * ones.
 *
 * @param ofApplication the converters of the application, in their order
 * @param format reads payloads that no converter accepted, or {@code null}
 * @param outbound writes everything except bytes and text
 * @param text converts bare payloads, topic variables and user properties
 */
@ImportRuntimeHints(PayloadConverters.Hints.class)
record PayloadConverters(List<MessageConverter> ofApplication, @Nullable PayloadFormat format,
		MessageConverter outbound, ConversionService text) {

	private static final Logger logger = LoggerFactory.getLogger(PayloadConverters.class);

	/** Converters that belong to other frameworks. */
	private static final List<String> FOREIGN = List.of("brokerMessageConverter",
			"integrationArgumentResolverMessageConverter", "datatypeChannelMessageConverter");

	static PayloadConverters of(ConfigurableListableBeanFactory beanFactory,
			ObjectProvider<MessageConverter> converters, @Nullable PayloadCodec codec) {
		Set<Object> foreign = Collections.newSetFromMap(new IdentityHashMap<>());
		for (String name : FOREIGN) {
			if (beanFactory.containsBean(name)) {
				foreign.add(beanFactory.getBean(name));
			}
		}
		List<MessageConverter> own = new ArrayList<>(converters.orderedStream().toList());
		own.removeAll(foreign);
		List<MessageConverter> outbound = new ArrayList<>(own);
		if (codec != null) {
			outbound.add(codec.converter());
		}
		outbound.add(new StringMessageConverter());
		return new PayloadConverters(List.copyOf(own), (codec != null) ? codec.format() : null,
				new CompositeMessageConverter(outbound), conversionService(beanFactory));
	}

	private static ConversionService conversionService(ConfigurableListableBeanFactory beanFactory) {
		ConversionService defaults = ApplicationConversionService.getSharedInstance();
		return new RouteConversionService(Objects.requireNonNullElse(beanFactory.getConversionService(), defaults),
				defaults, () -> serviceOfBeans(new ConverterBeanFactory(beanFactory)),
				() -> serviceOfBeans(beanFactory),
				Binder.get(beanFactory.getBean(Environment.class))
					.bind("spring.jackson.time-zone", TimeZone.class)
					.map(TimeZone::toZoneId)
					.orElse(null));
	}

	private static ConversionService serviceOfBeans(ListableBeanFactory beanFactory) {
		FormattingConversionService service = new FormattingConversionService();
		try {
			ApplicationConversionService.addBeans(service, beanFactory);
		}
		catch (IllegalArgumentException | BeansException ex) {
			// They may be meant for another framework, and must not fail every message.
			logger.warn("Not all Converter and Formatter beans are used for MQTT messages: {}", ex.getMessage());
		}
		return service;
	}

	/**
	 * Shows Boot the converters of an application without its formatters. Boot has to
	 * register them, since only it finds the types of a lambda.
	 */
	private static final class ConverterBeanFactory extends DefaultListableBeanFactory {

		private final ListableBeanFactory application;

		ConverterBeanFactory(ListableBeanFactory application) {
			super(application);
			this.application = application;
		}

		@Override
		public <T> Map<String, T> getBeansOfType(@Nullable Class<T> type) {
			boolean converter = type == Converter.class || type == ConverterFactory.class
					|| type == GenericConverter.class;
			return converter ? this.application.getBeansOfType(type) : Map.of();
		}

	}

	/** Lets a native image find the converter that a conversion service chooses. */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			hints.reflection()
				.registerType(GenericConversionService.class, (type) -> type.withMethod("getConverter",
						TypeReference.listOf(TypeDescriptor.class, TypeDescriptor.class), ExecutableMode.INVOKE));
			for (Class<?> service : List.of(GenericConversionService.class, FormattingConversionService.class,
					ApplicationConversionService.class)) {
				for (Class<?> adapter : service.getDeclaredClasses()) {
					hints.reflection().registerType(adapter, MemberCategory.ACCESS_DECLARED_FIELDS);
				}
			}
			// Jackson 2 is optional, so its trees are walked by reflection.
			for (String node : List.of("POJONode", "ArrayNode", "ObjectNode")) {
				hints.reflection()
					.registerTypeIfPresent(classLoader, "com.fasterxml.jackson.databind.node." + node,
							MemberCategory.INVOKE_PUBLIC_METHODS);
			}
		}

	}

}
