package io.gobridge.mqtt.autoconfigure.stores;

import javax.sql.DataSource;

import io.gobridge.mqtt.transaction.PoolBypass;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;

/** Bypasses a pool with an {@link UnpooledDataSource}, if Spring JDBC is present. */
final class DefaultPoolBypass implements PoolBypass {

	@Override
	public @Nullable DataSource derive(DataSource pool) {
		return ClassUtils.isPresent("org.springframework.jdbc.datasource.AbstractDataSource",
				getClass().getClassLoader()) ? UnpooledDataSource.bypassing(pool) : null;
	}

}
