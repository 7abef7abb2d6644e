package io.gobridge.mqtt.autoconfigure.properties;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.sql.init.DatabaseInitializationMode;

/**
 * A database as a store.
 */
public final class JdbcProperties {

	/**
	 * When to create the tables.
	 */
	private DatabaseInitializationMode initializeSchema = DatabaseInitializationMode.EMBEDDED;

	/**
	 * JDBC URL of a database for inbox, lease, ledger and dead letters. If not set, the
	 * application's DataSource. De-duplication keys and the outbox stay there.
	 */
	private @Nullable String url;

	/**
	 * User name for jdbc.url.
	 */
	private @Nullable String username;

	/**
	 * Password for jdbc.url.
	 */
	private @Nullable String password;

	public DatabaseInitializationMode getInitializeSchema() {
		return this.initializeSchema;
	}

	public void setInitializeSchema(DatabaseInitializationMode initializeSchema) {
		this.initializeSchema = initializeSchema;
	}

	public @Nullable String getPassword() {
		return this.password;
	}

	public void setPassword(@Nullable String password) {
		this.password = password;
	}

	public @Nullable String getUsername() {
		return this.username;
	}

	public void setUsername(@Nullable String username) {
		this.username = username;
	}

	public @Nullable String getUrl() {
		return this.url;
	}

	public void setUrl(@Nullable String url) {
		this.url = url;
	}

}
