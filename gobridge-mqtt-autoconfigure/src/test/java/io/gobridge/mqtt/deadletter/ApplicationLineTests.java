package io.gobridge.mqtt.deadletter;

import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests finding the application's own line in a stack trace. The tests write a stack
 * trace as its class names, innermost first.
 */
class ApplicationLineTests {

	private static final String ENGINE = " io.gobridge.mqtt.route.Invoker io.gobridge.mqtt.router.dispatch.CallRunner"
			+ " io.gobridge.mqtt.router.lane.Worker java.lang.Thread";

	@ParameterizedTest
	@ValueSource(strings = { "com.acme.Bug com.acme.Handler" + ENGINE,
			"org.postgresql.Query org.springframework.jdbc.Template com.acme.Bug com.acme.Handler" + ENGINE,
			"com.acme.Bug dev.aspects.Timing com.acme.Handler$$SpringCGLIB$$0" + ENGINE,
			"io.gobridge.mqtt.publish.Template com.acme.Bug" + ENGINE,
			"com.acme.Bug java.util.concurrent.ThreadPoolExecutor java.lang.Thread",
			"com.acme.Bug reactor.core.Mono io.netty.channel.EventLoop java.lang.Thread",
			"com.acme.Bug io.gobridge.mqtt.publish.Requests io.gobridge.mqtt.runtime.Callers java.lang.Thread" })
	void isTheInnermostFrameOfTheApplication(String stack) {
		assertThat(CauseChain.applicationLine(failure(stack, null))).isEqualTo("com.acme.Bug.run(Source.java:7)");
	}

	@Test
	void aWrappingExceptionDoesNotHideTheLineOfItsCause() {
		Throwable driver = failure("org.postgresql.Query java.lang.Thread", null);
		Throwable bug = failure("com.acme.Bug com.acme.Handler" + ENGINE, driver);
		assertThat(CauseChain.applicationLine(failure("com.acme.Handler" + ENGINE, bug))).startsWith("com.acme.Bug.");
	}

	@Test
	void aStackWithoutTheApplicationYieldsNoLine() {
		assertThat(CauseChain.applicationLine(failure("reactor.core.Mono io.netty.channel.EventLoop", null))).isNull();
	}

	private static Throwable failure(String stack, Throwable cause) {
		Throwable failure = new IllegalStateException(cause);
		failure.setStackTrace(Stream.of(stack.split(" "))
			.map((type) -> new StackTraceElement(type, "run", "Source.java", type.contains("$$") ? -1 : 7))
			.toArray(StackTraceElement[]::new));
		return failure;
	}

}
