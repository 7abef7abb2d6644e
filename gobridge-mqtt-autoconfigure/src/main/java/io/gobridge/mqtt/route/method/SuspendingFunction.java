package io.gobridge.mqtt.route.method;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.StreamResult;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

import org.springframework.core.CoroutinesUtils;
import org.springframework.util.ClassUtils;

/**
 * Calls suspending functions of Kotlin. The function begins on the thread of the caller
 * and continues wherever it is resumed; its final result is treated like the return value
 * of any method. Only used if there is such a function.
 */
public final class SuspendingFunction {

	private SuspendingFunction() {
	}

	public static void requireLibraries() {
		for (String required : new String[] { "kotlinx.coroutines.reactor.MonoKt", "kotlin.reflect.full.KClasses" }) {
			if (!ClassUtils.isPresent(required, SuspendingFunction.class.getClassLoader())) {
				throw new InvalidHandlerException("it is a suspending function, but " + required + " is missing",
						"Add org.jetbrains.kotlinx:kotlinx-coroutines-reactor and org.jetbrains.kotlin:kotlin-reflect.");
			}
		}
	}

	public static Publisher<?> call(Method method, Object bean, @Nullable Object[] arguments) {
		return CoroutinesUtils.invokeSuspendingFunction(method, bean, arguments);
	}

	/** Runs a call. A Flow is passed on as it is. */
	public static CompletableFuture<?> start(Object call) {
		return (call instanceof Mono<?> mono) ? mono.contextCapture().subscribeWith(new StreamResult())
				: CompletableFuture.completedFuture(call);
	}

}
