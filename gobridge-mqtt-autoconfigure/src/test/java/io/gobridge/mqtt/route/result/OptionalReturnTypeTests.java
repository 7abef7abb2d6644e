package io.gobridge.mqtt.route.result;

import java.io.File;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SubmissionPublisher;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests resolving a handler's return value on a class path without Kotlin or Reactor.
 */
class OptionalReturnTypeTests {

	@ParameterizedTest
	@ValueSource(strings = { "(kotlin|reactor|reactive-streams).*", "(kotlinx|reactor).*", ".*reactor.*" })
	void valuesAreResolvedAndPublishersNameTheMissingLibrary(String excluded) throws Exception {
		List<URL> classpath = new ArrayList<>();
		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
			File file = new File(entry);
			if (!file.getName().matches(excluded)) {
				classpath.add(file.toURI().toURL());
			}
		}
		try (URLClassLoader loader = new URLClassLoader(classpath.toArray(URL[]::new),
				ClassLoader.getPlatformClassLoader());
				SubmissionPublisher<String> publisher = new SubmissionPublisher<>()) {
			Method resolve = loader.loadClass(ReturnValues.class.getName()).getMethod("resolve", Object.class);
			CompletableFuture<?> value = (CompletableFuture<?>) resolve.invoke(null,
					Optional.of(CompletableFuture.completedFuture(Instant.EPOCH)));
			assertThat(value.getNow(null)).isEqualTo(Instant.EPOCH);
			CompletableFuture<?> stream = (CompletableFuture<?>) resolve.invoke(null, publisher);
			assertThatThrownBy(() -> stream.getNow(null)).hasMessageContaining("reactor-core");
		}
	}

}
