package io.gobridge.mqtt.router.inbox;

import java.util.List;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxRecord;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.store.JdbcStore;

/** Writes the stores of 5448114b, which adds receipts to an outbox. It inherits {@code main}. */
public class SeventhFixtureWriter extends SixthFixtureWriter {

	@Override
	protected void write(JdbcStore store) throws Exception {
		super.write(store);
		Outbox outbox = new JdbcOutbox(store, "billing/receipts", 100, "", CLOCK);
		outbox.hold().join();
		for (String id : List.of("confirmed", "unsent")) {
			outbox.store(new OutboxRecord(id, TIME, new OutboundPublish("commands/7", new byte[] { 1 }, 1, false, false, null, null, null, null, UserProperties.empty()))).join();
		}
		outbox.confirm(List.of("confirmed")).join();
	}

}
