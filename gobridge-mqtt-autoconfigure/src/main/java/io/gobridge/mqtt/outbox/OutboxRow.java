package io.gobridge.mqtt.outbox;

import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.PacketLimit;

import org.springframework.jdbc.core.JdbcTemplate;

/** A message that is encoded for the outbox's table. */
record OutboxRow(String outbox, String id, String topic, long storedAt, byte[] content) {

	static OutboxRow of(String outbox, OutboxRecord record) {
		return new OutboxRow(outbox, record.id(), record.publish().topic(), record.storedAt().toEpochMilli(),
				OutboxCodec.encode(record));
	}

	void insert(JdbcTemplate template, String table) {
		PacketLimit.check(template, this.topic, this.content);
		template.update("INSERT INTO " + table + " (" + OutboxTable.COLUMNS + ") VALUES (?, ?, ?, ?, 0, ?)",
				JdbcText.of(table, "OUTBOX", this.outbox), this.id, JdbcText.of(table, "TOPIC", this.topic),
				this.storedAt, this.content);
	}

}
