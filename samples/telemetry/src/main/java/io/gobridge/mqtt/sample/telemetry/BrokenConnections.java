package io.gobridge.mqtt.sample.telemetry;

import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;

import com.zaxxer.hikari.SQLExceptionOverride;

/**
 * Takes H2's broken connections out of the pool. Hikari does not know their SQL states,
 * and never validates a connection that steady traffic keeps in use.
 */
public final class BrokenConnections implements SQLExceptionOverride {

	@java.lang.Override
	public Override adjudicate(SQLException failure) {
		return (failure instanceof SQLNonTransientConnectionException) ? Override.MUST_EVICT : Override.CONTINUE_EVICT;
	}

}
