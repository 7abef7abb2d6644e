package io.gobridge.mqtt.router.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.DiskFaults.Operation;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a backlog is reported as stranded, meaning that it has no route, only when
 * no route is about to take it.
 */
class StrandedReportTests extends InboxRouterFixture {

	/**
	 * The route id of every report of a stranded backlog, including reports that have
	 * ended.
	 */
	private final List<String> reports = new ArrayList<>();

	private PowerLossDisk disk;

	private boolean routesAreLate;

	@BeforeEach
	void listen() {
		this.disk = new PowerLossDisk(this.directory);
		this.degradations.listener((problem, over) -> {
			if (!over && problem.reason() == Reason.INBOX_STRANDED) {
				this.reports.add(problem.subject());
			}
		});
	}

	@Override
	public Path inbox() {
		return this.disk.directory().resolve("inbox");
	}

	@Override
	void applyRoutes() {
		if (!this.routesAreLate) {
			super.applyRoutes();
		}
	}

	@Test
	void routesThatArriveDuringTheFirstCheckpointAreNotReportedAsMissing() {
		deploy(paused("route", "a"));
		publish("a", "m");
		stop();
		this.routesAreLate = true;
		// Fail the checkpoint at the start, so that the inbox's timer has to repeat it.
		this.disk.faults().failWhen((operation) -> operation == Operation.WRITE);
		start(running("route", "a"));
		this.disk.faults().failWhen((operation) -> {
			if (operation == Operation.WRITE && this.routesAreLate) {
				this.routesAreLate = false;
				applyRoutes();
			}
			return false;
		});
		settle();

		assertThat(this.handled).containsExactly("route:m");
		assertThat(this.reports).isEmpty();
	}

	@Test
	void runTimeRouteHasTheGraceWindowToReturn() {
		deploy();
		register(paused("returns", "a"));
		register(paused("gone", "b"));
		publish("a", "m");
		publish("b", "m");
		deploy();
		pass(GRACE.minus(Duration.ofSeconds(3)));
		register(running("returns", "a"));
		settle();
		assertThat(this.handled).containsExactly("returns:m");
		assertThat(this.reports).isEmpty();

		pass(Duration.ofSeconds(2));
		assertThat(this.reports).containsExactly("gone");
	}

	@Test
	void backlogIsNotReportedWhileItsHeirWaitsForARunTimePeer() {
		deploy(paused("old", "a"));
		register(running("peer", "#"));
		publish("a", "m");
		deploy(running("new", "a"));
		register(running("peer", "#"));
		settle();

		assertThat(this.handled).containsExactly("peer:m", "new:m");
		assertThat(this.reports).isEmpty();
	}

	@Test
	void routeThatCannotReturnIsReportedAtOnce() {
		deploy(paused("declared", "a"));
		publish("a", "m");
		deploy();
		register(paused("unregistered", "b"));
		publish("b", "m");
		this.registry.unregister("unregistered");
		applyRoutes();
		settle();

		assertThat(this.reports).containsExactly("declared", "unregistered");
	}

	private void register(MqttRouteDefinitionBuilder route) {
		this.registry.register(route.build());
		applyRoutes();
	}

}
