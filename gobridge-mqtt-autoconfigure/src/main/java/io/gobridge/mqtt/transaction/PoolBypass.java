package io.gobridge.mqtt.transaction;

import java.util.stream.Stream;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.core.io.support.SpringFactoriesLoader;

/**
 * Reaches a database while blocked statements hold all connections of its pool. The
 * implementation is named in {@code spring.factories}, since it needs Spring Boot to copy
 * a pool's settings. Internal.
 */
public interface PoolBypass {

	/**
	 * Returns a data source that connects like the given one and never borrows from it,
	 * or {@code null} if its settings cannot be copied.
	 */
	@Nullable DataSource derive(DataSource pool);

	/** Calls {@link #derive} on the implementation. Opens no connection. */
	static @Nullable DataSource of(DataSource pool) {
		return SpringFactoriesLoader.loadFactories(PoolBypass.class, PoolBypass.class.getClassLoader())
			.stream()
			.flatMap((bypass) -> Stream.ofNullable(bypass.derive(pool)))
			.findFirst()
			.orElse(null);
	}

}
