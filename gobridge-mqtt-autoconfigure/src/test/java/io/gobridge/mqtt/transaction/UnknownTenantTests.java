package io.gobridge.mqtt.transaction;

import java.util.Map;

import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

class UnknownTenantTests {

	@Test
	void isNoOutageWithOrWithoutATransaction() {
		AbstractRoutingDataSource tenants = new AbstractRoutingDataSource() {

			@Override
			protected Object determineCurrentLookupKey() {
				return "unknown";
			}

		};
		tenants.setTargetDataSources(Map.of());
		tenants.afterPropertiesSet();
		assertThat(new Throwable[] { catchThrowable(() -> new JdbcTransactionManager(tenants).getTransaction(null)),
				catchThrowable(() -> new JdbcTemplate(tenants).execute("select 1")) })
			.doesNotContainNull()
			.noneMatch(DatabaseFailures::isOutage);
	}

}
