package io.gobridge.mqtt.transaction;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Reads which routine of PostgreSQL has raised an error. That tells errors with one SQL
 * state apart, and unlike their text it is never translated.
 */
final class ServerRoutine {

	private static final List<Driver> DRIVERS = List.of(
			new Driver("org.postgresql.util.PSQLException", "getServerErrorMessage",
					"org.postgresql.util.ServerErrorMessage"),
			new Driver("io.r2dbc.postgresql.api.PostgresqlException", "getErrorDetails",
					"io.r2dbc.postgresql.api.ErrorDetails"));

	private ServerRoutine() {
	}

	/** Matches exceptions of JDBC and R2DBC, without their causes. */
	static Predicate<Throwable> is(String name) {
		return (failure) -> DRIVERS.stream()
			.map((driver) -> get(get(failure, driver.exception(), driver.getter()), driver.details(), "getRoutine"))
			.anyMatch((routine) -> name.equals(routine) || Optional.of(name).equals(routine));
	}

	/** Calls the getter of a public type, since the target's class may not be public. */
	private static @Nullable Object get(@Nullable Object target, String typeName, String getter) {
		if (target == null || !ClassUtils.isPresent(typeName, target.getClass().getClassLoader())) {
			return null;
		}
		Class<?> type = ClassUtils.resolveClassName(typeName, target.getClass().getClassLoader());
		Method method = ReflectionUtils.findMethod(type, getter);
		return (method != null && type.isInstance(target)) ? ReflectionUtils.invokeMethod(method, target) : null;
	}

	private record Driver(String exception, String getter, String details) {
	}

	/** Keeps the getters in a native image. */
	static final class Hints implements RuntimeHintsRegistrar {

		@Override
		public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
			for (Driver driver : DRIVERS) {
				hints.reflection()
					.registerTypeIfPresent(classLoader, driver.exception(), MemberCategory.INVOKE_PUBLIC_METHODS)
					.registerTypeIfPresent(classLoader, driver.details(), MemberCategory.INVOKE_PUBLIC_METHODS);
			}
		}

	}

}
