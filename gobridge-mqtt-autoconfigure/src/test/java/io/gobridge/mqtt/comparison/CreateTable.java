package io.gobridge.mqtt.comparison;

/** Sometimes runs DDL, which on MariaDB commits the transaction. */
record CreateTable(Trigger trigger) implements Step {

	@Override
	public void run(Call call, int message) {
		if (this.trigger.fires(call, message)) {
			PlainTransaction.noteWrite(1,
					() -> call.run.beans.jdbc().execute("create table if not exists archive (id int)"));
		}
	}

	@Override
	public String toString() {
		return "create table if not exists " + this.trigger;
	}

}
