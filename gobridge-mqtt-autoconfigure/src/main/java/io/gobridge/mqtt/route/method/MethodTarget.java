package io.gobridge.mqtt.route.method;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * A handler method and the bean to call it on.
 *
 * @param instance supplies the bean or its proxy. An edit of the route may replace that
 * object
 * @param declared the method as written by the user, with the annotations
 * @param invocable the method to call on the bean
 * @param type the class of the bean without proxies
 * @param description names the bean and the method in log and error messages
 */
public record MethodTarget(Supplier<Object> instance, Method declared, Method invocable, Class<?> type,
		String description) {

	/**
	 * The annotations that make a method asynchronous. They are listed by name, since the
	 * Jakarta libraries may be missing.
	 */
	private static final List<String> ASYNCHRONOUS = List.of("org.springframework.scheduling.annotation.Async",
			"jakarta.ejb.Asynchronous", "jakarta.enterprise.concurrent.Asynchronous");

	public MethodTarget(Object bean, Method declared, Method invocable, Class<?> type, String description) {
		this(() -> bean, declared, invocable, type, description);
	}

	public Object bean() {
		return this.instance.get();
	}

	/**
	 * Returns a copy that calls the method on the object from the given supplier. That
	 * object must have the same class as the current bean.
	 */
	public MethodTarget on(Supplier<Object> instance) {
		return new MethodTarget(instance, this.declared, this.invocable, this.type, this.description);
	}

	public boolean isSuspending() {
		return KotlinDetector.isSuspendingFunction(this.declared);
	}

	public Class<?> returnType() {
		return annotated().getReturnType().getParameterType();
	}

	public MethodParameter[] parameters() {
		MethodParameter[] parameters = annotated().getMethodParameters();
		if (isSuspending()) {
			// The last parameter is the continuation.
			parameters = Arrays.copyOf(parameters, parameters.length - 1);
		}
		for (MethodParameter parameter : parameters) {
			parameter.initParameterNameDiscovery(new DefaultParameterNameDiscoverer());
		}
		return parameters;
	}

	/**
	 * Returns a view of the method that also finds parameter annotations on interfaces,
	 * and resolves type variables against the class of the bean.
	 */
	private AnnotatedMethod annotated() {
		return new AnnotatedMethod(this.declared) {

			@Override
			protected Class<?> getContainingClass() {
				return type();
			}

		};
	}

	/**
	 * Finds the method to call on a bean, or on its proxy, in order to run the given
	 * handler method.
	 * @throws InvalidHandlerException if there is no such method, or if a call would
	 * return before the handler method has run
	 */
	public static Method findInvocable(Method method, Object bean, Class<?> type) {
		if (Modifier.isPrivate(method.getModifiers())) {
			throw new InvalidHandlerException("the method is private", "Give it any other visibility.");
		}
		if (Modifier.isFinal(method.getModifiers()) && AopUtils.isCglibProxy(bean)) {
			throw new InvalidHandlerException(
					"the method is final, so the proxy of the bean cannot delegate it to the bean",
					"Remove the final modifier.");
		}
		// An @Async method must return a CompletableFuture to report how it ended.
		// Otherwise its message would be acknowledged before the method has run.
		if (!CompletableFuture.class.isAssignableFrom(method.getReturnType()) && isAsynchronous(method, bean, type)) {
			throw new InvalidHandlerException(
					"the method is asynchronous (@Async) and returns " + method.getReturnType().getSimpleName()
							+ ", so the message would be acknowledged before the method has run",
					"Return a CompletableFuture, which is waited for, or remove @Async: the lanes of the route"
							+ " are threads of their own.");
		}
		try {
			return AopUtils.selectInvocableMethod(method, bean.getClass());
		}
		catch (IllegalStateException ex) {
			Method generic = genericInterfaceMethod(method, bean, type);
			if (generic != null) {
				return generic;
			}
			throw new InvalidHandlerException("the bean is behind a proxy that only has the methods of its interfaces",
					"Declare the method in an interface, or have the class proxied (proxyTargetClass=true).", ex);
		}
	}

	private static boolean isAsynchronous(Method method, Object bean, Class<?> type) {
		MergedAnnotations ofMethod = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
		MergedAnnotations ofType = MergedAnnotations.from(type, SearchStrategy.TYPE_HIERARCHY);
		return ASYNCHRONOUS.stream().anyMatch((name) -> ofMethod.isPresent(name) || ofType.isPresent(name))
				|| isAdvisedToBeAsynchronous(method, bean, type);
	}

	/**
	 * Whether the bean's proxy, or a nested proxy, has an interceptor that runs the
	 * method asynchronously. This also finds custom annotations and pointcuts.
	 */
	private static boolean isAdvisedToBeAsynchronous(Method method, Object bean, Class<?> type) {
		Object candidate = bean;
		while (candidate instanceof Advised advised) {
			for (Advisor advisor : advised.getAdvisors()) {
				if (advisor.getAdvice() instanceof AsyncExecutionInterceptor && applies(advisor, method, type)) {
					return true;
				}
			}
			candidate = AopProxyUtils.getSingletonTarget(candidate);
		}
		return false;
	}

	private static boolean applies(Advisor advisor, Method method, Class<?> type) {
		if (!(advisor instanceof PointcutAdvisor pointcutAdvisor)) {
			return true;
		}
		Pointcut pointcut = pointcutAdvisor.getPointcut();
		return pointcut.getClassFilter().matches(type) && pointcut.getMethodMatcher().matches(method, type);
	}

	/**
	 * Finds the method to call on a JDK proxy if the interface declares the parameters as
	 * type variables. The usual lookup by parameter types fails then, because the
	 * interface has only the erased types.
	 */
	private static @Nullable Method genericInterfaceMethod(Method method, Object bean, Class<?> type) {
		for (Class<?> each : ClassUtils.getAllInterfaces(bean)) {
			for (Method candidate : each.getMethods()) {
				if (candidate.getName().equals(method.getName())
						&& Arrays.equals(resolvedTypes(candidate, type), method.getParameterTypes())) {
					return candidate;
				}
			}
		}
		return null;
	}

	private static Class<?>[] resolvedTypes(Method method, Class<?> type) {
		Class<?>[] types = new Class<?>[method.getParameterCount()];
		for (int i = 0; i < types.length; i++) {
			types[i] = ResolvableType.forMethodParameter(method, i, type).toClass();
		}
		return types;
	}

}
