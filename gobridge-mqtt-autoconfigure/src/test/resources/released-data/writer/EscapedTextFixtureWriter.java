package io.gobridge.mqtt.deadletter;

import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;

/** Stores a dead letter whose texts need escapes. The servers get Latin-1, which H2 does not offer. */
public final class EscapedTextFixtureWriter extends FixtureWriter {

	public static DataSource write(DatabaseKind kind) throws Exception {
		DataSource database = (kind == DatabaseKind.H2) ? kind.create() : NarrowEncodingTests.Encoding.valueOf(kind + "_LATIN1").create();
		StoredDelivery delivery = new StoredDelivery("plant/ä€ж😀/1", new byte[] { 1 }, 1, false, false, null, null, null, null, false, UserProperties.empty(), List.of(), "default", TIME);
		DeadLetter.Builder letter = DeadLetter.of(delivery, DeadLetterCode.HANDLER_FAILED, TIME).route("plants\0").exception(new IllegalStateException("\u001F and \u001F{E4}"));
		new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), () -> 0, "billing", true).write(withId("escaped", letter)).join();
		return database;
	}

}
