package io.gobridge.mqtt.application.instances;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.Lifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.integration.annotation.EndpointId;
import org.springframework.integration.annotation.Role;
import org.springframework.integration.annotation.ServiceActivator;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that Spring Integration's endpoints of a role run only on the leader. */
@Tag("slow")
@Timeout(600)
@EnabledIfMosquitto
@EnabledIfPostgreSql
class ExclusiveRoleTests extends ExclusiveFixture {

	private TestApplication application() {
		return application(Endpoints.class).mqtt("exclusive.role=plant-floor");
	}

	@Test
	void theRoleFollowsTheLeaderThroughAStopAndAStart() {
		try (RunningApplication first = application().start().awaitActive();
				RunningApplication second = application().start().awaitState(SessionState.STANDBY)) {
			awaitRole(first, true);
			assertThat(second.bean(Endpoints.class).events).isEmpty();

			first.session().stop().join();
			awaitRole(first, false);
			awaitRole(second, true);

			first.session().start().join();
			second.context().close();
			awaitRole(first, true);
		}
	}

	@Test
	void aLeaderThatYieldsFinishesItsHandlerAndLosesNoMessage() {
		try (RunningApplication first = application().start().awaitActive();
				RunningApplication second = application().start().awaitState(SessionState.STANDBY)) {
			PressLine leader = first.bean(PressLine.class);
			leader.gate = new CompletableFuture<>();
			this.device.publish("strokes/1", 1, "running");
			eventually().until(() -> leader.calls.get() == 1);

			awaitRole(first, true).getContext().yield();
			eventually().until(first.engine().session()::isStopping);
			this.device.publish("strokes/1", 1, "during");
			leader.gate.complete(null);

			awaitRole(first, false);
			awaitRole(second, true);
			first.awaitState(SessionState.STANDBY);
			eventually().until(() -> second.bean(PressLine.class).handled.contains("during"));
			assertThat(leader.handled).containsExactly("running");
			assertThat(second.bean(PressLine.class).handled).doesNotContain("running");

			second.context().close();
			this.device.publish("strokes/1", 1, "after");
			awaitRole(first, true);
			eventually().until(() -> leader.handled.contains("after"));
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void theOnlyInstanceLeadsAgainAfterItHasYielded(CapturedOutput output) {
		try (RunningApplication only = application().start().awaitActive()) {
			AbstractLeaderEvent granted = awaitRole(only, true);
			granted.getContext().yield();
			eventually().until(() -> only.bean(Endpoints.class).events.size() >= 3);
			awaitRole(only, true);
			this.device.publish("strokes/1", 1, "after");
			eventually().until(() -> only.bean(PressLine.class).handled.contains("after"));
			assertThat(output).doesNotContain("has lost its lease");
		}
	}

	@Test
	void aLeaderWhoseDatabaseIsSilentLosesItsRoleUntilItRenewsItsLease() {
		int port = this.database.getPortNumbers()[0];
		try (TcpTap link = TcpTap.unrecorded(port);
				RunningApplication leader = application()
					.properties(
							"spring.datasource.url=" + this.database.getUrl().replace(":" + port, ":" + link.port()))
					.start()
					.awaitActive()) {
			awaitRole(leader, true);

			link.stall();
			this.device.publish("strokes/1", 1, "during");
			awaitRole(leader, false);

			link.resume();
			awaitRole(leader, true);
			eventually().until(() -> leader.bean(PressLine.class).handled.contains("during"));
		}
	}

	/** Waits for the event that grants or revokes the role, and for its effect. */
	private static AbstractLeaderEvent awaitRole(RunningApplication instance, boolean granted) {
		Lifecycle endpoint = instance.context().getBean("worker", Lifecycle.class);
		AbstractLeaderEvent event = eventually().until(instance.bean(Endpoints.class).events::peekLast,
				(last) -> (granted ? OnGrantedEvent.class : OnRevokedEvent.class).isInstance(last)
						&& last.getContext().isLeader() == granted && endpoint.isRunning() == granted);
		assertThat(event.getRole()).isEqualTo("plant-floor");
		return event;
	}

	@EnableIntegration
	public static class Endpoints {

		final ConcurrentLinkedDeque<AbstractLeaderEvent> events = new ConcurrentLinkedDeque<>();

		@EventListener
		void record(AbstractLeaderEvent event) {
			this.events.add(event);
		}

		@Role("plant-floor")
		@EndpointId("worker")
		@ServiceActivator(inputChannel = "orders", autoStartup = "false")
		public void work(String order) {
		}

	}

}
