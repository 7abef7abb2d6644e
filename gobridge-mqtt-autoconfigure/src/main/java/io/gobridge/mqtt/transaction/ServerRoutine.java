package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads which routine of PostgreSQL has raised an error. That tells errors with one SQL
 * state apart, and unlike their text it is never translated.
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
			try {
				DriverMethod details = (report instanceof SQLWarning) ? DriverMethod.POSTGRESQL_WARNING
						: DriverMethod.POSTGRESQL_ERROR;
				return name.equals(DriverMethod.POSTGRESQL_ROUTINE.call(details.call(report))) || Optional.of(name)
					.equals(DriverMethod.R2DBC_ROUTINE.call(DriverMethod.R2DBC_ERROR.call(report)));
			}
			catch (SQLException ex) {
				return false;
			}
		};
	}

}
