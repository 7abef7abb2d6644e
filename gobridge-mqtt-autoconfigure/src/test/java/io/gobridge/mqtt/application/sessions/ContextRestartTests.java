package io.gobridge.mqtt.application.sessions;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.context.support.AnnotationConfigWebApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * An application that is started again in the same virtual machine, as DevTools does it,
 * or whose context is refreshed.
 */
@Timeout(180)
@Tag("slow")
class ContextRestartTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	@Test
	void aRestartLeavesOneConnectionAndNoThreadOfTheFirstStart() {
		Set<Thread> before = threads();
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			try (ConfigurableApplicationContext first = run(broker)) {
				awaitActive(first);
			}
			// Its class loader can go.
			await().atMost(TIMEOUT).untilAsserted(() -> assertThat(threads()).isSubsetOf(before));
			try (ConfigurableApplicationContext second = run(broker)) {
				awaitActive(second);
				assertSecondOnly(broker.connections());
			}
		}
	}

	@Test
	void aRefreshLeavesOneConnection() {
		Set<Thread> before = threads();
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond();
				AnnotationConfigWebApplicationContext context = new AnnotationConfigWebApplicationContext()) {
			TestPropertyValues.of(properties(broker)).applyTo(context.getEnvironment());
			context.register(TestApplication.Starter.class);
			context.refresh();
			awaitActive(context);
			Set<Thread> first = threads();
			first.removeAll(before);
			// All contexts of the process share these.
			first.removeIf((thread) -> thread.getName().matches("gobridge-mqtt-(timer|loops|default)"));
			context.refresh();
			awaitActive(context);
			assertSecondOnly(broker.connections());
			await().atMost(TIMEOUT).untilAsserted(() -> assertThat(threads()).doesNotContainAnyElementsOf(first));
		}
	}

	private static void assertSecondOnly(List<ScriptedConnection> connections) {
		assertThat(connections).hasSize(2);
		await().atMost(TIMEOUT)
			.untilAsserted(() -> assertThat(connections.get(0).packets(PacketType.DISCONNECT)).hasSize(1));
		assertThat(connections.get(1).packets(PacketType.DISCONNECT)).isEmpty();
	}

	private static ConfigurableApplicationContext run(ScriptedBroker broker) {
		return TestApplication.of(TestApplication.Starter.class).properties(properties(broker)).start().context();
	}

	private static String[] properties(ScriptedBroker broker) {
		return new String[] { "gobridge.mqtt.client-id=restarted", "gobridge.mqtt.session.mode=ephemeral",
				"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.subscriptions[0].filter=a/#" };
	}

	private static void awaitActive(ApplicationContext context) {
		await().atMost(TIMEOUT).until(() -> context.getBean(ManagedSession.class).state() == SessionState.ACTIVE);
	}

	private static Set<Thread> threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().startsWith("gobridge-mqtt"))
			.collect(Collectors.toSet());
	}

}
