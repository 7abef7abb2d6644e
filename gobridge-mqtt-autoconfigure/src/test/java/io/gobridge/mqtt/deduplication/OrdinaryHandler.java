package io.gobridge.mqtt.deduplication;

import java.util.List;

import io.gobridge.mqtt.store.DatabaseKind;

import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Typical ways in which handlers use a database, for
 * {@link SharedTransactionComparisonTests}. Each handler stores or skips a reading, or
 * fails before it has changed anything.
 */
enum OrdinaryHandler {

	RETURNS_EARLY_OR_THROWS(false, (call) -> {
		call.refuseSome();
		if (call.id() % 3 != 0) {
			call.insert();
		}
	}),

	CATCHES_A_DUPLICATE_KEY(false, (call) -> {
		call.insert();
		call.ignoringDuplicates(call::insertDevice);
	}),

	INSERTS_OR_UPDATES(false, (call) -> {
		try {
			call.insertDevice();
		}
		catch (DuplicateKeyException ex) {
			call.jdbc()
				.update("update device set seen = seen + 1 where route = ? and id = ?", call.route(), call.device());
		}
		call.insert();
	}),

	CATCHES_EVERYTHING(false, (call) -> {
		try {
			call.jdbc()
				.update("insert into reading values (?, ?)", (call.id() % 7 == 0) ? null : call.route(), call.id());
		}
		catch (DataAccessException ex) {
			// Swallowed on purpose, as by a handler that only logs the exception.
		}
	}),

	CATCHES_THE_FAILURE_OF_A_TRANSACTIONAL_SERVICE(false, (call) -> {
		call.insert();
		call.ignoringDuplicates(() -> call.in(TransactionDefinition.PROPAGATION_REQUIRED, call::insertDevice));
	}),

	CONFINES_AN_ERROR_TO_A_SAVEPOINT(false, (call) -> {
		call.insert();
		call.ignoringDuplicates(() -> call.in(TransactionDefinition.PROPAGATION_NESTED, call::insertDevice));
	}),

	CALLS_A_SERVICE_THAT_REFUSES_TRANSACTIONS(false,
			(call) -> call.in(TransactionDefinition.PROPAGATION_NEVER, call::insert)),

	SETS_ITS_ISOLATION(false, (call) -> {
		call.jdbc().execute("set transaction isolation level serializable");
		call.insert();
	}),

	CALLS_A_PROCEDURE_THAT_COMMITS(true, (call) -> {
		call.refuseSome();
		call.jdbc().update("call store(?, ?)", call.route(), call.id());
	}),

	CALLS_A_PROCEDURE_THAT_FAILS(true,
			(call) -> call.jdbc().update("call store(?, ?)", (call.id() % 7 == 0) ? null : call.route(), call.id())),

	CREATES_A_TABLE_ON_DEMAND(true, (call) -> {
		call.jdbc().execute("create table if not exists archive (id int)");
		call.refuseSome();
		call.insert();
	}),

	COMMITS_BY_HAND(true, (call) -> {
		call.refuseSome();
		call.in(TransactionDefinition.PROPAGATION_REQUIRED, () -> {
			call.insert();
			call.jdbc().execute("commit");
		});
	});

	/**
	 * Whether the handler may commit, which in a shared transaction also commits the rows
	 * of earlier messages.
	 */
	final boolean commits;

	final Body body;

	OrdinaryHandler(boolean commits, Body body) {
		this.commits = commits;
		this.body = body;
	}

	static List<String> schema(DatabaseKind kind) {
		String store = "create procedure store(r varchar(20), i int) ";
		return List.of("create table reading (route varchar(20) not null, id int)",
				"create table device (route varchar(20), id int, seen int, primary key (route, id))",
				store + ((kind == DatabaseKind.POSTGRESQL)
						? "language plpgsql as 'begin insert into reading values (r, i); commit; end'"
						: "begin declare exit handler for sqlexception begin rollback; resignal; end; "
								+ "start transaction; insert into reading values (r, i); commit; end"));
	}

	@FunctionalInterface
	interface Body {

		void run(Call call);

	}

	record Call(JdbcTemplate jdbc, PlatformTransactionManager manager, String route, int id) {

		int device() {
			return this.id % 4;
		}

		void refuseSome() {
			if (this.id % 7 == 0) {
				throw new IllegalArgumentException("out of range");
			}
		}

		void insert() {
			this.jdbc.update("insert into reading values (?, ?)", this.route, this.id);
		}

		void insertDevice() {
			this.jdbc.update("insert into device values (?, ?, 1)", this.route, device());
		}

		void ignoringDuplicates(Runnable work) {
			try {
				work.run();
			}
			catch (DuplicateKeyException ex) {
				// The device's row already exists.
			}
		}

		void in(int propagation, Runnable work) {
			TransactionTemplate transaction = new TransactionTemplate(this.manager);
			transaction.setPropagationBehavior(propagation);
			transaction.executeWithoutResult((status) -> work.run());
		}

	}

}
