package io.gobridge.mqtt.transaction;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;

import javax.sql.DataSource;

import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.util.ReflectionUtils;

/** Lists the targets of a routing data source. Needs {@code spring-jdbc}. */
public final class RoutingTargets {

	/**
	 * The method of {@link AbstractRoutingDataSource} that is called by reflection. It is
	 * protected, but is the only way to learn the target without opening a connection.
	 */
	public static final String DETERMINE_TARGET = "determineTargetDataSource";

	private RoutingTargets() {
	}

	/**
	 * Returns the target of the calling thread.
	 * @throws IllegalStateException if the thread selects none
	 */
	public static DataSource selectedBy(AbstractRoutingDataSource routing) {
		Method method = Objects
			.requireNonNull(ReflectionUtils.findMethod(AbstractRoutingDataSource.class, DETERMINE_TARGET));
		ReflectionUtils.makeAccessible(method);
		return (DataSource) Objects.requireNonNull(ReflectionUtils.invokeMethod(method, routing));
	}

	/** Returns the known targets by their lookup keys, without the default target. */
	public static Map<Object, DataSource> of(AbstractRoutingDataSource routing) {
		try {
			return routing.getResolvedDataSources();
		}
		catch (IllegalStateException ex) {
			// A subclass that finds its targets by itself need not initialize the list.
			return Map.of();
		}
	}

}
