package io.gobridge.mqtt.runtime;

import java.lang.reflect.Proxy;

import org.springframework.util.ClassUtils;

/**
 * Names the application's classes in log lines and error messages.
 * {@link Class#getSimpleName()} is not enough: it is empty for an anonymous class, and a
 * generated name for a lambda or a proxy.
 */
public final class ClassNames {

	private static final String LAMBDA = "$$Lambda";

	private ClassNames() {
	}

	/** Names the class of an object, as {@link #of(Class)} does. */
	public static String ofInstance(Object instance) {
		return of(instance.getClass());
	}

	/**
	 * Returns a name without the package, such as {@code Beans$1} or
	 * {@code Beans$$Lambda}. A proxy is named after its target class or its first
	 * interface.
	 */
	public static String of(Class<?> type) {
		if (Proxy.isProxyClass(type) && type.getInterfaces().length > 0) {
			return of(type.getInterfaces()[0]);
		}
		Class<?> written = ClassUtils.getUserClass(type);
		String name = written.getName().substring(written.getName().lastIndexOf('.') + 1);
		if (written.isSynthetic() && name.contains(LAMBDA)) {
			return name.substring(0, name.indexOf(LAMBDA) + LAMBDA.length());
		}
		return written.isAnonymousClass() ? name : written.getSimpleName();
	}

}
