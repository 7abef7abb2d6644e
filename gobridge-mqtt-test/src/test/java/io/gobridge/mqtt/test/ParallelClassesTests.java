package io.gobridge.mqtt.test;

import java.time.Duration;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Test classes that run in parallel, each with its own application and broker.
 */
@Tag("slow")
class ParallelClassesTests {

	private static final CyclicBarrier BOTH = new CyclicBarrier(2);

	@Test
	void doNotMeet() {
		SummaryGeneratingListener summary = new SummaryGeneratingListener();
		LauncherFactory.create()
			.execute(LauncherDiscoveryRequestBuilder.request()
				.selectors(DiscoverySelectors.selectClass(First.class), DiscoverySelectors.selectClass(Second.class))
				.configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
				.configurationParameter("junit.jupiter.execution.parallel.mode.classes.default", "concurrent")
				.configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
				.configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "2")
				.build(), summary);
		assertThat(summary.getSummary().getFailures()).extracting((failure) -> failure.getException()).isEmpty();
		assertThat(summary.getSummary().getTestsSucceededCount()).isEqualTo(2);
	}

	abstract static class InParallel {

		@Test
		void echoes(@Autowired MqttTestBroker broker) throws Exception {
			broker.awaitSubscriber("in/x");
			// Fails unless the other class has started.
			BOTH.await(120, TimeUnit.SECONDS);
			broker.publish("in/x", getClass().getSimpleName());
			Awaitility.await()
				.atMost(Duration.ofSeconds(30))
				.untilAsserted(() -> assertThat(broker.received("#")).extracting(CapturedPublish::payloadAsString)
					.containsExactly(getClass().getSimpleName()));
		}

	}

	@SpringBootTest(classes = WholeApplicationTests.Application.class, properties = "spring.application.name=first")
	@EmbeddedMqttBroker
	static class First extends InParallel {

	}

	@SpringBootTest(classes = WholeApplicationTests.Application.class, properties = "spring.application.name=second")
	@EmbeddedMqttBroker
	static class Second extends InParallel {

	}

}
