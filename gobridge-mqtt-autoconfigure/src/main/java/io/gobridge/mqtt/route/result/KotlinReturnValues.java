package io.gobridge.mqtt.route.result;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;

import kotlin.Function;
import kotlin.Result;
import kotlin.ResultKt;
import kotlin.Unit;
import kotlin.sequences.Sequence;
import kotlin.sequences.SequencesKt;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.Job;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ReflectionUtils;

/**
 * Unwraps the Kotlin types that a handler may return, such as {@code Result} and
 * {@code Sequence}. Only loaded if Kotlin is on the classpath.
 */
final class KotlinReturnValues {

	private static final Method UNBOX_RESULT;

	static {
		try {
			// Reflection is needed, because the name of this accessor is not a valid Java
			// identifier.
			UNBOX_RESULT = Result.class.getMethod("unbox-impl");
		}
		catch (NoSuchMethodException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private KotlinReturnValues() {
	}

	static boolean isResult(Object value) {
		return value instanceof Result;
	}

	static boolean isFunction(Object value) {
		return value instanceof Function;
	}

	static @Nullable Object unwrap(@Nullable Object value) {
		if (value == null || value instanceof Unit) {
			return null;
		}
		if (value instanceof Result) {
			return unwrap(ReflectionUtils.invokeMethod(UNBOX_RESULT, value));
		}
		// A function whose return type is Result returns it unboxed, as either the plain
		// value or Kotlin's marker of a failure.
		ResultKt.throwOnFailure(value);
		return (value instanceof Sequence<?> sequence) ? SequencesKt.toList(sequence) : value;
	}

	/**
	 * Adapts coroutine jobs to futures. Only loaded if the coroutines library is on the
	 * classpath.
	 */
	static final class Jobs {

		private Jobs() {
		}

		static boolean isJobType(Class<?> type) {
			return Job.class.isAssignableFrom(type);
		}

		static boolean isJob(Object value) {
			return value instanceof Job;
		}

		static CompletableFuture<@Nullable Object> toFuture(Object value) {
			Job job = (Job) value;
			CompletableFuture<@Nullable Object> future = new CompletableFuture<>();
			job.invokeOnCompletion((failure) -> {
				if (failure != null) {
					future.completeExceptionally(failure);
				}
				else {
					future.complete((job instanceof Deferred<?> deferred) ? deferred.getCompleted() : null);
				}
				return Unit.INSTANCE;
			});
			// Start the job, as join() does. A lazy job would otherwise never end.
			job.start();
			return future;
		}

	}

}
