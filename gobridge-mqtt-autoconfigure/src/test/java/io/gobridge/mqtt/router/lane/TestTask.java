package io.gobridge.mqtt.router.lane;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.router.support.InboundMemory;

/**
 * A task of a test that counts what became of it.
 */
public class TestTask implements LaneTask {

	final AtomicInteger runs = new AtomicInteger();

	final AtomicInteger discards = new AtomicInteger();

	private final int qos;

	private final Runnable work;

	private final BooleanSupplier stale;

	public TestTask(int qos, Runnable work) {
		this(qos, work, () -> false);
	}

	TestTask(int qos, Runnable work, BooleanSupplier stale) {
		this.qos = qos;
		this.work = work;
		this.stale = stale;
	}

	@Override
	public void run() {
		this.runs.incrementAndGet();
		this.work.run();
	}

	@Override
	public void discarded() {
		this.discards.incrementAndGet();
	}

	@Override
	public boolean isAtMostOnce() {
		return this.qos == 0;
	}

	@Override
	public boolean stale() {
		return this.stale.getAsBoolean();
	}

	static Lane lane(String name, LaneSettings settings) {
		return new Lane(name, settings, new InboundMemory(1).newAccount(), Runnable::run);
	}

}
