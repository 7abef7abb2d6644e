package io.gobridge.mqtt.comparison;

import io.gobridge.mqtt.store.DatabaseKind;

/** The database and the transaction manager of a case. */
enum Platform {

	POSTGRESQL_JDBC(DatabaseKind.POSTGRESQL, false), POSTGRESQL_JPA(DatabaseKind.POSTGRESQL, true),
	MARIADB_JDBC(DatabaseKind.MARIADB, false), MARIADB_JPA(DatabaseKind.MARIADB, true);

	final DatabaseKind database;

	final boolean jpa;

	Platform(DatabaseKind database, boolean jpa) {
		this.database = database;
		this.jpa = jpa;
	}

	boolean isPostgreSql() {
		return this.database == DatabaseKind.POSTGRESQL;
	}

}
