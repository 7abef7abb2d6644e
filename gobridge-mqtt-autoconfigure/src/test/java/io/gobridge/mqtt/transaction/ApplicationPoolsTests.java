package io.gobridge.mqtt.transaction;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.List;

import javax.sql.DataSource;

import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ApplicationPoolsTests {

	@Test
	void aRoutingDataSourceWithoutAListOfTargetsDoesNotHideASocketTimeout() {
		DataSource routing = new AbstractRoutingDataSource() {

			@Override
			protected Object determineCurrentLookupKey() {
				return "tenant";
			}

		};
		SQLException timeout = new SQLException("No answer", "08006", new SocketTimeoutException());
		assertThatThrownBy(() -> new ApplicationPools(() -> List.of(routing)).call("readings", () -> {
			throw timeout;
		})).isSameAs(timeout);
	}

}
