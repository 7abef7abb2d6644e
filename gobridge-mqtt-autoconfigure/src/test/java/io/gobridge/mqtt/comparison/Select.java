package io.gobridge.mqtt.comparison;

/** Reads a row, and so is no write. */
record Select() implements Step {

	@Override
	public void run(Call call, int message) {
		PlainTransaction
			.noteRead(() -> call.run.beans.jdbc().queryForList("select name from entry where id = ?", Entry.TAKEN_ID));
	}

	@Override
	public String toString() {
		return "select";
	}

}
