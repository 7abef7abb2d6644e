package io.gobridge.mqtt.outbox;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.store.BrokerName;
import io.gobridge.mqtt.store.BrokerSchema;
import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Records which broker an outbox is sent to, and warns if that broker changes. A
 * session's lease records its broker too, but only for one client identifier. Sessions
 * with different client identifiers may share an outbox, so the outbox needs its own
 * record.
 *
 * @param outbox the name of the outbox
 * @param keys the prefix of the session's property keys
 */
public record OutboxBroker(BrokerSchema schema, String outbox, BrokerName broker, String keys) {

	private static final Logger logger = LoggerFactory.getLogger(OutboxBroker.class);

	private static final String TABLE = "GOBRIDGE_OUTBOX_BROKER";

	private static final String READ = "SELECT ADDRESSES, CLUSTER_ID FROM " + TABLE + " WHERE OUTBOX = ?";

	private static final String CREATE = "INSERT INTO " + TABLE + " (ADDRESSES, CLUSTER_ID, OUTBOX) VALUES (?, ?, ?)";

	private static final String CHANGE = "UPDATE " + TABLE + " SET ADDRESSES = ?, CLUSTER_ID = ? WHERE OUTBOX = ?";

	/**
	 * Records the broker. Called while this replica holds the outbox's lease, before
	 * anything is sent.
	 */
	CompletableFuture<Void> record(JdbcStore store) {
		if (this.schema.isMissing()) {
			return CompletableFuture.completedFuture(null);
		}
		return store.updateJointly(this::record).exceptionallyCompose((failure) -> {
			SQLException cause = JdbcFailures.sqlException(failure);
			return (cause != null && this.schema.explains(cause)) ? CompletableFuture.completedFuture(null)
					: CompletableFuture.failedFuture(failure);
		});
	}

	private void record(JdbcTemplate sql) {
		if (!this.schema.isKnown()) {
			this.schema.found(Objects.requireNonNullElse(sql.queryForObject(BrokerSchema.VERSION, Integer.class), 0));
		}
		if (this.schema.isMissing()) {
			return;
		}
		JdbcText name = text("OUTBOX", this.outbox);
		List<BrokerName> earlier = sql.query(READ, (row, number) -> BrokerName.of(row), name);
		if (!earlier.isEmpty() && !this.broker.isSameBroker(earlier.get(0))) {
			logger.warn(
					"The outbox '{}' was last sent to {}, and this replica now sends its messages to {}. Unless the "
							+ "application is moving there, stop it, and give it a database or a "
							+ "{}publish.outbox.name of its own. {}",
					this.outbox, LogText.escaped(earlier.get(0).toString()), this.broker, this.keys,
					Runbook.OTHER_BROKER);
		}
		if (!earlier.contains(this.broker)) {
			sql.update(earlier.isEmpty() ? CREATE : CHANGE, text("ADDRESSES", this.broker.addresses()),
					text("CLUSTER_ID", this.broker.clusterId()), name);
		}
	}

	private static JdbcText text(String column, @Nullable String value) {
		return JdbcText.of(TABLE, column, value);
	}

}
