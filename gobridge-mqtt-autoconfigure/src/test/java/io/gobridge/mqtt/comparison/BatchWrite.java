package io.gobridge.mqtt.comparison;

import java.util.ArrayList;
import java.util.List;

/** Inserts rows with one JDBC batch. The fault is in a message's last row. */
record BatchWrite(String name, int rows, Fault fault) implements Step {

	@Override
	public void run(Call call, int message) {
		insert(call, List.of(message));
	}

	/**
	 * A handler that catches the error skips other messages' rows by its own choice,
	 * unless the error undoes the transaction. Only then can it be compared with single
	 * calls.
	 */
	@Override
	public void runForAll(Call call, List<Integer> messages) {
		Case subject = call.run.subject;
		if (!this.fault.caught() || (subject.platform().isPostgreSql() && subject.route().hasTransaction())) {
			insert(call, messages);
		}
		else {
			messages.forEach((message) -> run(call, message));
		}
	}

	private void insert(Call call, List<Integer> messages) {
		List<Object[]> batch = new ArrayList<>();
		for (int message : messages) {
			for (int i = 1; i <= this.rows; i++) {
				Entry row = call.row(message, this.name + "." + i);
				batch.add(((i == this.rows) ? this.fault.applyTo(row, call, message) : row).values());
			}
		}
		this.fault.attempt(batch.size(), () -> call.run.beans.jdbc().batchUpdate(Entry.INSERT, batch));
	}

	@Override
	public String toString() {
		return this.name + " by batchUpdate of " + this.rows + this.fault;
	}

}
