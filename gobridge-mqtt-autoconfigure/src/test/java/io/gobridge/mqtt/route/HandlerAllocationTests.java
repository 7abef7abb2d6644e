package io.gobridge.mqtt.route;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;

import com.sun.management.ThreadMXBean;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.topic.TopicTemplate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import org.springframework.format.support.DefaultFormattingConversionService;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * Counts the bytes that the call of a handler method allocates.
 */
class HandlerAllocationTests {

	private static final int ROUNDS = 20_000;

	private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

	private static final Handlers HANDLERS = new Handlers();

	@BeforeAll
	static void allocationIsMeasured() {
		assumeThat(THREADS.isThreadAllocatedMemorySupported() && THREADS.isThreadAllocatedMemoryEnabled()).isTrue();
	}

	@Test
	void aMethodThatTakesBytesCostsItsArguments() throws Exception {
		// The array for the reflective call is 24, and what the argument is read from.
		assertThat(perCall("bytes")).isLessThanOrEqualTo(24 + 24);
	}

	private static long perCall(String name) throws Exception {
		Method method = Arrays.stream(Handlers.class.getDeclaredMethods())
			.filter((candidate) -> candidate.getName().equals(name))
			.findFirst()
			.orElseThrow();
		MqttRouteHandler handler = HandlerMethodRouteHandler.create(
				new MethodTarget(HANDLERS, method, method, Handlers.class, name), AckMode.AUTO,
				new HandlerMethodSettings(new DefaultFormattingConversionService(), List.of(), null, List.of(), null,
						null),
				new RouteTemplates(List.of(TopicTemplate.of("sensors/{site}/temperature"))), RouteContent.NONE, false);
		TestDelivery delivery = TestDelivery.of("sensors/site-1/temperature", "{\"celsius\":21.5}" + " ".repeat(100));
		TestAcknowledgment acknowledgment = new TestAcknowledgment();
		long before = 0;
		for (int i = 0; i < 2 * ROUNDS; i++) {
			if (i == ROUNDS) {
				before = THREADS.getCurrentThreadAllocatedBytes();
			}
			handler.handle(delivery, acknowledgment);
		}
		long perCall = (THREADS.getCurrentThreadAllocatedBytes() - before) / ROUNDS;
		assertThat(HANDLERS.calls).isGreaterThanOrEqualTo(2 * ROUNDS);
		System.out.println("Bytes allocated per call of a method that takes " + name + ": " + perCall);
		return perCall;
	}

	static class Handlers {

		private int calls;

		void bytes(byte[] payload) {
			this.calls++;
		}

	}

}
