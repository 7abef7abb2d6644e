package io.gobridge.mqtt.application.bursts;

import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.harness.ChildProcess;

/**
 * The scenarios of the burst tests: many messages at once, in some cases with a fault.
 */
enum BurstEvent {

	LARGE_PAYLOADS((site) -> undisturbed(site, 1_000, 200_000, (id) -> 1)),

	QOS_0((site) -> undisturbed(site, 10_000, 128, (id) -> 0)),

	QOS_0_AND_1((site) -> undisturbed(site, 10_000, 128, (id) -> id % 2)),

	QOS_0_BEHIND_LARGE_PAYLOADS((site) -> {
		undisturbed(site, 1_000, 200_000, (id) -> 1);
		site.burst(1_000, 128, (id) -> 0, false).join();
	}),

	QOS_2((site) -> {
		site.set("gobridge.mqtt.routes.readings.qos=2");
		undisturbed(site, 10_000, 128, (id) -> 2);
	}),

	FULL_DISK((site) -> diskFault(site, "fill", "free", 10_000, 128)),

	FULL_DISK_WITH_LARGE_PAYLOADS((site) -> diskFault(site, "fill", "free", 1_000, 200_000)),

	HANGING_DISK((site) -> diskFault(site, "hang", "resume", 10_000, 128)),

	HANGING_DISK_WITH_LARGE_PAYLOADS((site) -> diskFault(site, "hang", "resume", 1_000, 200_000)),

	KILL((site) -> takeover(site, ChildProcess::kill)),

	DEPLOYMENT((site) -> takeover(site, (old) -> old.say("exit"))),

	CUT_CONNECTION((site) -> {
		TcpTap tap = site.tap();
		site.start("ACTIVE");
		duringBurst(site, tap::cutAll);
	});

	private final Consumer<BurstSite> steps;

	BurstEvent(Consumer<BurstSite> steps) {
		this.steps = steps;
	}

	void run(BurstSite site) {
		this.steps.accept(site);
	}

	private static void undisturbed(BurstSite site, int messages, int bytes, IntUnaryOperator qosById) {
		site.start("ACTIVE");
		site.burst(messages, bytes, qosById, false).join();
	}

	private static void diskFault(BurstSite site, String begin, String end, int messages, int bytes) {
		site.set("faulty-disk=true");
		ChildProcess process = site.start("ACTIVE");
		site.ask(process, begin);
		site.burst(messages, bytes, (id) -> 1, false).join();
		site.awaitState(process, "DEGRADED");
		site.ask(process, end);
	}

	private static void takeover(BurstSite site, Consumer<ChildProcess> end) {
		ChildProcess old = site.start("ACTIVE");
		ChildProcess next = site.start("STANDBY");
		duringBurst(site, () -> end.accept(old));
		site.awaitState(next, "ACTIVE");
	}

	/**
	 * Injects the fault after exactly half of the burst. The point is fixed, since the
	 * number of lost messages depends on how many follow the fault.
	 */
	private static void duringBurst(BurstSite site, Runnable fault) {
		site.burst(5_000).join();
		site.awaitFirstRow();
		fault.run();
		site.burst(5_000).join();
	}

}
