package io.gobridge.mqtt.transaction;

import java.sql.SQLWarning;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads the name of the PostgreSQL routine that has raised an error. The name
 * distinguishes errors that have the same SQL state. Unlike an error's message, it is
 * never translated.
 */
final class ServerRoutine {

	private ServerRoutine() {
	}

	/**
	 * Matches the exceptions and warnings of JDBC and R2DBC that the named routine has
	 * raised. Their causes are not examined.
	 */
	static Predicate<Throwable> is(String name) {
		return (report) -> {
			DriverMethod details = (report instanceof SQLWarning) ? DriverMethod.POSTGRESQL_WARNING
					: DriverMethod.POSTGRESQL_ERROR;
			return name.equals(DriverMethod.POSTGRESQL_ROUTINE.ask(details.ask(report)))
					|| Optional.of(name).equals(DriverMethod.R2DBC_ROUTINE.ask(DriverMethod.R2DBC_ERROR.ask(report)));
		};
	}

}
