package io.gobridge.mqtt.comparison;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import org.springframework.transaction.support.TransactionSynchronizationManager;

/** One call of a handler, with a message or a batch. */
final class Call {

	private static final AtomicInteger IDS = new AtomicInteger();

	final int id = IDS.incrementAndGet();

	final Run run;

	final List<Payload> payloads;

	final List<Integer> messages;

	final Thread thread = Thread.currentThread();

	/** Is the same object for the calls that share a transaction, and for no others. */
	final Object transaction;

	/** When the setters, the handler and the listeners of this call ran. */
	final List<Activity> activities = new CopyOnWriteArrayList<>();

	private final boolean redrive;

	Call(Run run, List<Payload> payloads) {
		this.run = run;
		this.payloads = List.copyOf(payloads);
		this.messages = payloads.stream().map(Payload::getNumber).toList();
		this.redrive = run.repaired;
		this.transaction = Objects
			.requireNonNullElse(TransactionSynchronizationManager.getResource(run.beans.jdbc().getDataSource()), this);
		payloads.forEach((payload) -> this.activities.add(payload.setter));
	}

	boolean isRedrive() {
		return this.redrive;
	}

	Entry row(int message, String name) {
		return new Entry(this.run, new Effect(this.id, message, name));
	}

	void handle(Services.Work handler) throws Exception {
		note("the handler", handler);
	}

	void listen(Services.Work listener) throws Exception {
		note(Activity.LISTENER, listener);
	}

	private void note(String code, Services.Work work) throws Exception {
		long from = System.nanoTime();
		try {
			work.run();
		}
		finally {
			this.messages.forEach((message) -> this.activities.add(Activity.since(from, code, message)));
		}
	}

}
