package io.gobridge.mqtt.comparison;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.util.Locale;

import org.postgresql.PGConnection;

import org.springframework.transaction.support.TransactionTemplate;

/** Inserts one row. */
record Write(String name, Form form, Fault fault) implements Step {

	@Override
	public void run(Call call, int message) {
		Entry row = this.fault.applyTo(call.row(message, this.name), call, message);
		this.fault.attempt(DocumentedDifferences.writesOf(this.form), () -> insert(call.run.beans, row));
	}

	private void insert(Beans beans, Entry row) {
		switch (this.form) {
			case PREPARED -> beans.jdbc().update(Entry.INSERT, row.values());
			case STATEMENT -> beans.jdbc().execute("insert into entry values (" + row.text("'", "null") + ")");
			case RETURNING -> beans.jdbc().queryForList(Entry.INSERT + " returning id", row.values());
			case IN_QUERY -> beans.jdbc()
				.queryForList("with n as (" + Entry.INSERT + " returning id) select * from n", row.values());
			case COPY -> beans.jdbc().execute((Connection connection) -> {
				try {
					return connection.unwrap(PGConnection.class)
						.getCopyAPI()
						.copyIn("copy entry from stdin (format csv)", new StringReader(row.text("", "")));
				}
				catch (IOException ex) {
					throw new UncheckedIOException(ex);
				}
			});
			// Like a repository, this begins a transaction if there is none.
			case SAVE, SAVE_AND_FLUSH -> new TransactionTemplate(beans.manager()).executeWithoutResult((status) -> {
				beans.entities().persist(row);
				if (this.form == Form.SAVE_AND_FLUSH) {
					beans.entities().flush();
				}
			});
		}
	}

	@Override
	public String toString() {
		return this.name + " by " + this.form.name().toLowerCase(Locale.ROOT) + this.fault;
	}

	enum Form {

		PREPARED, STATEMENT, RETURNING, IN_QUERY, COPY, SAVE, SAVE_AND_FLUSH

	}

}
