package io.gobridge.mqtt.comparison;

import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Calls handlers in plain Spring, without the starter, for one message at a time. */
final class Reference implements AutoCloseable {

	private static final ScopedValue<Trace> TRACE = ScopedValue.newInstance();

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final Beans beans;

	Reference(DataSource database, boolean jpa, int connections) {
		Beans.register(this.context, database, jpa, connections);
		this.context.refresh();
		this.beans = Beans.of(this.context);
		this.beans.manager().addListener(new TransactionExecutionListener() {

			@Override
			public void afterBegin(TransactionExecution transaction, Throwable failure) {
				if (failure == null && transaction.isNewTransaction()) {
					TRACE.get().began();
				}
			}

			@Override
			public void afterRollback(TransactionExecution transaction, Throwable failure) {
				TRACE.get().rolledBack = true;
			}

		});
	}

	/**
	 * Handles a message. Where the route begins a transaction, so does the reference, and
	 * any exception rolls it back.
	 */
	Outcome handle(Case subject, int message, boolean redrive) {
		Outcome outcome = trace(subject, redrive, 1, (run) -> {
			if (subject.route().beginsTransaction()) {
				this.beans.services().rollingBack(() -> call(run, message));
			}
			else {
				call(run, message);
			}
		});
		return DocumentedDifferences.isCalledOutsideTransaction(subject.route(), outcome)
				? trace(subject, redrive, 2, (run) -> call(run, message)) : outcome;
	}

	/** Returns the effects of a message that outlast a rollback of the whole handler. */
	List<String> outsideTransaction(Case subject, int message, boolean redrive) {
		return trace(subject, redrive, 1, (run) -> {
			TransactionStatus transaction = this.beans.manager().getTransaction(null);
			try {
				call(run, message);
			}
			finally {
				this.beans.manager().rollback(transaction);
			}
		}).effects();
	}

	private Outcome trace(Case subject, boolean redrive, int calls, Caller caller) {
		try (Run run = new Run(subject, this.beans, this::publish)) {
			run.repaired = redrive;
			Trace trace = new Trace(run);
			Exception thrown = ScopedValue.where(TRACE, trace).call(() -> {
				try {
					caller.call(run);
					return null;
				}
				catch (Exception ex) {
					return ex;
				}
			});
			return trace.outcome(thrown, calls);
		}
	}

	private void call(Run run, int message) throws Exception {
		Payload payload = new Payload();
		payload.setRun(run.id);
		payload.setNumber(message);
		// For a single message, a batch method does the same as its counterpart.
		switch (run.subject.route().annotation()) {
			case NONE -> this.beans.handlers().plain(payload);
			case TRANSACTIONAL -> this.beans.handlers().transactional(payload);
			case ROLLBACK_FOR_EXCEPTION -> this.beans.handlers().rollingBack(payload);
		}
	}

	/**
	 * A durable publish in a transaction is a row in it, whose failure does not reach the
	 * caller. Other publishes are sent at once.
	 */
	private void publish(Run run, Effect effect, boolean durable) {
		if (durable && PlainTransaction.current().isPresent()) {
			try {
				PlainTransaction.noteWrite(1, () -> insert(run, effect));
			}
			catch (DataAccessException ex) {
				// Only an aborted transaction refuses the row, and the witness shows
				// that.
			}
		}
		else {
			run.published.add(effect);
		}
	}

	private static void insert(Run run, Effect effect) {
		run.beans.jdbc().update(Entry.INSERT, new Entry(run, effect).values());
	}

	@Override
	public void close() {
		this.context.close();
	}

	private interface Caller {

		void call(Run run) throws Exception;

	}

	/** The transactions of one call. */
	private static final class Trace {

		private final Run run;

		private final List<PlainTransaction> transactions = new ArrayList<>();

		private boolean rolledBack;

		Trace(Run run) {
			this.run = run;
		}

		void began() {
			PlainTransaction transaction = new PlainTransaction("witness" + this.transactions.size(),
					this.run.calls.isEmpty());
			this.transactions.add(transaction);
			TransactionSynchronizationManager.registerSynchronization(transaction);
			insert(this.run, new Effect(0, 0, transaction.witness));
		}

		Outcome outcome(Exception thrown, int calls) {
			List<String> left = new ArrayList<>(this.run.effects().all().stream().map(Effect::name).sorted().toList());
			List<PlainTransaction> undone = new ArrayList<>();
			for (PlainTransaction transaction : this.transactions) {
				if (!left.remove(transaction.witness) && transaction.isReportedAsCommitted()) {
					undone.add(transaction);
				}
			}
			return new Outcome(thrown, left, undone, this.rolledBack, calls);
		}

	}

}
