package io.gobridge.mqtt.route;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.runtime.ClassNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@link MqttRoute} methods of classes and creates their routes.
 */
final class RouteMethods {

	private static final Logger logger = LoggerFactory.getLogger(RouteMethods.class);

	private final Set<Class<?>> without = ConcurrentHashMap.newKeySet();

	boolean hasRoutes(Class<?> type) {
		return find(type) != null;
	}

	/**
	 * Creates the routes of a bean.
	 * @param bean the bean
	 * @param beanFactory resolves the attributes
	 * @param settings the converters and other components for the calls
	 * @return the routes
	 * @throws InvalidRouteException if a method cannot be a handler, or an annotation is
	 * invalid
	 */
	List<MqttRouteDefinition> routes(Bean bean, ConfigurableBeanFactory beanFactory, HandlerMethodSettings settings) {
		Found found = find(bean.type());
		if (found == null) {
			return List.of();
		}
		List<MqttRouteDefinition> routes = new ArrayList<>();
		Map<String, Integer> uses = new HashMap<>();
		for (AnnotatedMethod each : found.methods) {
			String description = "of bean '" + bean.name() + "', method " + describe(each.method(), bean.type());
			MethodTarget target = target(each.method(), bean, description);
			for (MqttRoute annotation : each.annotations()) {
				MqttRouteDefinitionBuilder builder = new RouteAttributes(beanFactory, description).resolve(annotation,
						defaultId(bean.name() + "." + each.method().getName(), uses));
				routes.add(builder
					.asyncHandler(HandlerMethodRouteHandler.create(target, builder.ackMode, settings,
							new RouteTemplates(builder.templates()), builder.content(), builder.batch != null))
					.build());
			}
		}
		String description = "of bean '" + bean.name() + "', class " + ClassNames.of(bean.type());
		for (MqttRoute annotation : found.ofClass) {
			MqttRouteDefinitionBuilder builder = new RouteAttributes(beanFactory, description).resolve(annotation,
					defaultId(bean.name(), uses));
			routes.add(builder.asyncHandler(choosing(found.handlers, bean, builder, settings, description)).build());
		}
		if (found.ofClass.isEmpty() && !found.handlers.isEmpty()) {
			throw new InvalidRouteException(description, "it has a method with @MqttHandler, but no topics for it",
					"Put @MqttRoute on the class, or on the method in place of @MqttHandler.", null);
		}
		return routes;
	}

	private static String defaultId(String name, Map<String, Integer> uses) {
		int use = uses.merge(name, 1, Integer::sum);
		return (use == 1) ? name : name + "#" + use;
	}

	private static MethodTarget target(Method method, Bean bean, String description) {
		try {
			return new MethodTarget(bean.instance(), method,
					MethodTarget.findInvocable(method, bean.instance(), bean.type()), bean.type(), description);
		}
		catch (InvalidHandlerException ex) {
			throw InvalidRouteException.of(description, ex);
		}
	}

	private static MqttRouteHandler choosing(List<Method> methods, Bean bean, MqttRouteDefinitionBuilder route,
			HandlerMethodSettings settings, String description) {
		if (methods.isEmpty() || route.batch != null) {
			throw new InvalidRouteException(description,
					methods.isEmpty() ? "no method has @MqttHandler" : "the methods of a class cannot share batches",
					"Put @MqttRoute on a method, or @MqttHandler on those that handle single messages.", null);
		}
		List<ChoosingRouteHandler.Choice> choices = new ArrayList<>();
		for (Method method : methods) {
			choices.add(ChoosingRouteHandler.Choice.of(
					target(method, bean, "of bean '" + bean.name() + "', method " + describe(method, bean.type())),
					route, settings));
		}
		return new ChoosingRouteHandler(choices, route.content(), description);
	}

	/**
	 * Creates the handler of a programmatic route from a method.
	 * @param instance the object, or its proxy
	 * @param name the name of the method
	 * @param settings the converters and other components for the calls
	 * @param definition the definition of the route
	 * @return the handler
	 * @throws InvalidRouteException if there is no such method or more than one, or if it
	 * cannot be a handler
	 */
	static MqttRouteHandler handler(Object instance, String name, HandlerMethodSettings settings,
			MqttRouteDefinition definition) {
		Class<?> type = AopProxyUtils.ultimateTargetClass(instance);
		List<Method> methods = List.copyOf(MethodIntrospector.selectMethods(type,
				(ReflectionUtils.MethodFilter) (method) -> method.getName().equals(name)));
		if (methods.size() != 1) {
			throw new InvalidRouteException(
					definition.description(), ClassNames.of(type) + " has "
							+ (methods.isEmpty() ? "no method '" : "several methods '") + name + "'",
					"Name a method that exists exactly once.", null);
		}
		Method method = methods.get(0);
		String description = definition.description() + ", method " + describe(method, type);
		return HandlerMethodRouteHandler.create(
				target(method, new Bean(instance, definition.id(), type), description)
					.on(definition.reference()::function),
				definition.ackMode(), settings, new RouteTemplates(definition.templates()), definition.content(),
				definition.batch() != null);
	}

	private static String describe(Method method, Class<?> type) {
		List<String> parameters = new ArrayList<>();
		for (Class<?> parameter : method.getParameterTypes()) {
			parameters.add(parameter.getSimpleName());
		}
		return ClassNames.of(type) + "." + method.getName() + "(" + String.join(", ", parameters) + ")";
	}

	private @Nullable Found find(Class<?> type) {
		if (this.without.contains(type) || !isCandidate(type)) {
			return null;
		}
		List<AnnotatedMethod> methods = new ArrayList<>();
		List<Method> handlers = new ArrayList<>();
		try {
			MethodIntrospector
				.selectMethods(type, (MethodIntrospector.MetadataLookup<List<MqttRoute>>) RouteMethods::annotations)
				.forEach((method, annotations) -> methods.add(new AnnotatedMethod(method, annotations)));
			handlers.addAll(MethodIntrospector.selectMethods(type,
					(ReflectionUtils.MethodFilter) (method) -> AnnotatedElementUtils.hasAnnotation(method,
							MqttHandler.class)));
		}
		catch (LinkageError ex) {
			// A signature refers to an optional class that is missing.
			logger.debug("The methods of {} cannot be searched", type, ex);
		}
		List<MqttRoute> ofClass = annotations(type);
		if (methods.isEmpty() && handlers.isEmpty() && ofClass == null) {
			this.without.add(type);
			return null;
		}
		// Reflection returns methods in no stable order, but default ids and logs should
		// be stable.
		methods.sort(Comparator.comparing((each) -> describe(each.method(), type)));
		handlers.sort(Comparator.comparing((each) -> describe(each, type)));
		return new Found(methods, (ofClass != null) ? ofClass : List.of(), handlers);
	}

	private static boolean isCandidate(Class<?> type) {
		return AnnotationUtils.isCandidateClass(type, MqttRoute.class)
				&& !(type.getName().startsWith("org.springframework.")
						&& !AnnotatedElementUtils.isAnnotated(ClassUtils.getUserClass(type), Component.class));
	}

	/**
	 * The annotations of a method or class, or else of the nearest one that it overrides
	 * or extends.
	 */
	private static @Nullable List<MqttRoute> annotations(AnnotatedElement element) {
		List<MergedAnnotation<MqttRoute>> all = MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY)
			.stream(MqttRoute.class)
			.toList();
		if (all.isEmpty()) {
			return null;
		}
		int nearest = Integer.MAX_VALUE;
		for (MergedAnnotation<MqttRoute> annotation : all) {
			nearest = Math.min(nearest, annotation.getAggregateIndex());
		}
		List<MqttRoute> annotations = new ArrayList<>(all.size());
		for (MergedAnnotation<MqttRoute> annotation : all) {
			if (annotation.getAggregateIndex() == nearest) {
				annotations.add(annotation.synthesize());
			}
		}
		return annotations;
	}

	/**
	 * A bean with routes.
	 *
	 * @param instance the bean, or its proxy
	 * @param name the name
	 * @param type the class without proxies
	 */
	record Bean(Object instance, String name, Class<?> type) {
	}

	private record AnnotatedMethod(Method method, List<MqttRoute> annotations) {
	}

	/**
	 * The routes and handlers of a class.
	 *
	 * @param methods the methods with their own routes
	 * @param ofClass the routes of the class
	 * @param handlers the methods among which the routes of the class choose
	 */
	private record Found(List<AnnotatedMethod> methods, List<MqttRoute> ofClass, List<Method> handlers) {
	}

}
