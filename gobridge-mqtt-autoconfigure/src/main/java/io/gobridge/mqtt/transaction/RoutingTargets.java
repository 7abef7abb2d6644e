package io.gobridge.mqtt.transaction;

import java.util.Map;

import javax.sql.DataSource;

import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Lists the targets of a routing data source. Needs {@code spring-jdbc}. */
public final class RoutingTargets {

	private RoutingTargets() {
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
