package io.gobridge.mqtt.application.bursts;

import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.harness.ChildProcess;

/**
 * The scenarios of the burst tests: many messages at once, in some cases with a fault.
 */
enum BurstEvent {

	LARGE_PAYLOADS((bursts) -> undisturbed(bursts, 1_000, 200_000, (id) -> 1)),

	QOS_0((bursts) -> undisturbed(bursts, 10_000, 128, (id) -> 0)),

	QOS_0_AND_1((bursts) -> undisturbed(bursts, 10_000, 128, (id) -> id % 2)),

	QOS_0_BEHIND_LARGE_PAYLOADS((bursts) -> {
		undisturbed(bursts, 1_000, 200_000, (id) -> 1);
		bursts.burst(1_000, 128, (id) -> 0, false).join();
	}),

	QOS_2((bursts) -> {
		bursts.set("gobridge.mqtt.routes.readings.qos=2");
		undisturbed(bursts, 10_000, 128, (id) -> 2);
	}),

	FULL_DISK((bursts) -> diskFault(bursts, "fill", "free", 10_000, 128)),

	FULL_DISK_WITH_LARGE_PAYLOADS((bursts) -> diskFault(bursts, "fill", "free", 1_000, 200_000)),

	HANGING_DISK((bursts) -> diskFault(bursts, "hang", "resume", 10_000, 128)),

	HANGING_DISK_WITH_LARGE_PAYLOADS((bursts) -> diskFault(bursts, "hang", "resume", 1_000, 200_000)),

	KILL((bursts) -> takeover(bursts, ChildProcess::kill)),

	DEPLOYMENT((bursts) -> takeover(bursts, ChildProcess::terminate)),

	CUT_CONNECTION((bursts) -> {
		TcpTap tap = bursts.tap();
		bursts.start("ACTIVE");
		duringBurst(bursts, tap::cutAll);
	});

	private final Consumer<Bursts> steps;

	BurstEvent(Consumer<Bursts> steps) {
		this.steps = steps;
	}

	void run(Bursts bursts) {
		this.steps.accept(bursts);
	}

	private static void undisturbed(Bursts bursts, int messages, int bytes, IntUnaryOperator qosById) {
		bursts.start("ACTIVE");
		bursts.burst(messages, bytes, qosById, false).join();
	}

	private static void diskFault(Bursts bursts, String begin, String end, int messages, int bytes) {
		bursts.application.sources(BurstApplication.FaultyDisk.class);
		ChildProcess process = bursts.start("ACTIVE");
		process.ask(begin);
		bursts.burst(messages, bytes, (id) -> 1, false).join();
		process.awaitAnswer("state", "DEGRADED");
		process.ask(end);
	}

	private static void takeover(Bursts bursts, Consumer<ChildProcess> end) {
		ChildProcess old = bursts.start("ACTIVE");
		ChildProcess next = bursts.start("STANDBY");
		duringBurst(bursts, () -> end.accept(old));
		next.awaitAnswer("state", "ACTIVE");
	}

	/**
	 * Injects the fault after exactly half of the burst. The point is fixed, since the
	 * number of lost messages depends on how many follow the fault.
	 */
	private static void duringBurst(Bursts bursts, Runnable fault) {
		bursts.burst(5_000).join();
		bursts.awaitFirstRow();
		fault.run();
		bursts.burst(5_000).join();
	}

}
