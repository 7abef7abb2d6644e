package io.gobridge.mqtt.comparison;

/**
 * Makes the database refuse a row of some messages.
 *
 * @param duplicateKey whether the row repeats a primary key, rather than lacks a value
 * @param caught whether the handler catches the error and continues
 */
record Fault(Trigger trigger, boolean duplicateKey, boolean caught) {

	static final Fault NONE = new Fault(Trigger.NEVER, false, false);

	Entry applyTo(Entry row, Call call, int message) {
		if (this.trigger.fires(call, message)) {
			if (this.duplicateKey) {
				row.id = Entry.TAKEN_ID;
			}
			else {
				row.name = null;
			}
		}
		return row;
	}

	void attempt(int rows, Runnable write) {
		try {
			PlainTransaction.noteWrite(rows, write);
		}
		catch (RuntimeException ex) {
			if (!this.caught) {
				throw ex;
			}
		}
	}

	@Override
	public String toString() {
		return equals(NONE) ? "" : " with " + (this.caught ? "caught " : "")
				+ (this.duplicateKey ? "duplicate key " : "null value ") + this.trigger;
	}

}
