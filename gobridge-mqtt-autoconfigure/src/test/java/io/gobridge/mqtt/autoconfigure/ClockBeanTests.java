package io.gobridge.mqtt.autoconfigure;

import java.time.Instant;

import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.ShortLeases;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.runtime.SessionClock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that a clock among the beans reaches the session and its stores. */
class ClockBeanTests {

	private static final Instant NOON = Instant.parse("2020-02-02T12:00:00Z");

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	private final TestApplication application = TestApplication.of(TestApplication.StarterWithDatabase.class)
		.properties("spring.application.name=clock", "spring.datasource.url=jdbc:h2:mem:clock")
		.mqtt("url=" + this.broker.url(), "client-id=clock", "preset=replicated", "publish.outbox.store=jdbc");

	@Test
	void theSessionAndItsLeasesUseTheBean() {
		try (RunningApplication running = this.application.sources(AlwaysNoon.class).start()) {
			assertThat(running.awaitActive().session().snapshot().since()).isEqualTo(NOON);
			assertThat(new Lengths().answer(running, "leases")).isEqualTo("PT1S PT4S");
		}
	}

	@Test
	@Tag("slow")
	void aChildProcessGetsShortLeasesAsASource() {
		try (ChildProcess child = this.application.sources(ShortLeases.class, Lengths.class).fork()) {
			assertThat(child.ask("leases")).isEqualTo("PT1S PT4S");
		}
	}

	@Test
	void anApplicationThatExcludesTheStarterNeedsNoClock() {
		try (RunningApplication running = this.application
			.properties("spring.autoconfigure.exclude=" + GoBridgeMqttAutoConfiguration.class.getName())
			.start()) {
			assertThat(running.context().getBeanNamesForType(SessionClock.class)).isEmpty();
		}
	}

	static class AlwaysNoon extends ShortLeases {

		@Override
		public Instant now() {
			return NOON;
		}

	}

	static class Lengths implements ChildApplication.Answers {

		@Override
		public Object answer(RunningApplication running, String question) {
			SessionStore store = running.bean(SessionStores.class).assignments().iterator().next().store();
			return store.lease().clock().leaseTime(Lease.DURATION) + " " + store.outbox().lease();
		}

	}

}
