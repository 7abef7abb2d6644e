package io.gobridge.mqtt.retire;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.deadletter.FixtureWriter;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.deadletter.StoredRetry;
import io.gobridge.mqtt.ledger.FilterOrigin;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.outbox.EmbeddedOutbox;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxRecord;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.SessionClock;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Also writes the record kinds that came with 0fc4182.
 */
public class ExtendedFixtureWriter extends FixtureWriter {

	private static final String OWNER = "billing/default";

	private static final SessionClock CLOCK = (SessionClock) Proxy.newProxyInstance(SessionClock.class.getClassLoader(), new Class<?>[] { SessionClock.class }, (proxy, method, arguments) -> "now".equals(method.getName()) ? TIME : (Object) 0L);

	public static void main(String[] args) throws Exception {
		new ExtendedFixtureWriter().run(args);
	}

	@Override
	protected void write(EmbeddedStore store) throws Exception {
		super.write(store);
		write(new EmbeddedRetryStore(store, OWNER));
		write(new EmbeddedOutbox(store, OWNER, 100, "", new EmbeddedOutbox.Place()));
	}

	@Override
	protected void write(JdbcStore store) throws Exception {
		super.write(store);
		write(new JdbcRetryStore(store, OWNER));
		write(new JdbcOutbox(store, OWNER, 100, "", CLOCK));
		new JdbcOutbox(store, "billing/held", 100, "", CLOCK).hold().join();
		new JdbcDeadLetterStore(store, () -> 0, "", true).hold();
		store.call(new JdbcLease("retired/" + LedgerIdentity.of(BROKER, "in-use").key(), () -> 0)::hold);
	}

	@Override
	protected void write(SubscriptionLedger ledger, DeadLetterStore deadLetters) throws Exception {
		super.write(ledger, deadLetters);
		deadLetters.write(withId("outbound", full(DeadLetterCode.PUBLISH_REFUSED).outbound())).join();
		deadLetters.write(withId("cut", full(DeadLetterCode.OVER_LIMIT).payloadSize(400_000))).join();
		LedgerIdentity leader = LedgerIdentity.of(BROKER, "leader");
		for (FilterOrigin origin : FilterOrigin.values()) {
			ledger.takeOver(leader, () -> true).join().remember(leader, List.of(new LedgerEntry(TopicFilter.of(origin.name()), 5, origin))).join();
		}
		ledger.seen(leader, new LastSeen(TIME, 4_294_967_295L)).join();
		ledger.speaks(leader, LedgerHistory.MQTT_3_1_1).join();
		ledger.speaks(LedgerIdentity.of(BROKER, "unseen"), LedgerHistory.MQTT_3_1_1).join();
		retirement(ledger, "ended").ended();
		retirement(ledger, "in-use").inUse();
	}

	private static RetirementRecord retirement(SubscriptionLedger ledger, String clientId) {
		SessionSettings settings = SessionSettings.builder("default").clientId(clientId).addresses(List.of(BROKER)).build();
		return new RetirementRecord(ledger, new RetiredSession("default", settings, LedgerIdentity.of(BROKER, clientId), "", List.of(), Duration.ZERO, false, false, ""), CLOCK);
	}

	private static void write(RetryStore retries) throws Exception {
		retries.add(withId("retried", bare()), TIME).join();
		retries.take(TIME, TIME, TIME, 1).join();
		StoredRetry taken = retries.take(TIME, TIME, TIME, 1).join().messages().get(0);
		retries.failed(taken, withId("retried", full(DeadLetterCode.HANDLER_FAILED)), TIME.plusSeconds(60)).join();
		retries.add(withId("waiting", full(DeadLetterCode.HANDLER_FAILED)), TIME.plusSeconds(120)).join();
	}

	private static void write(Outbox outbox) {
		outbox.hold().join();
		outbox.store(new OutboxRecord("full", TIME, new OutboundPublish("out/ä/😀", new byte[] { 0, -1, 39, 92 }, 2, true, false, 4_294_967_295L, "application/json", "replies/x", new byte[] { 9, 0, 8 }, PROPERTIES))).join();
		for (String id : List.of("sent", "refused", "uncertain", "bare")) {
			outbox.store(new OutboxRecord(id, TIME.plusSeconds(1), new OutboundPublish("t", new byte[0], 1, false, true, null, null, null, null, UserProperties.empty()))).join();
		}
		List<Outbox.Entry> entries = outbox.read(Set.of(), 10).join();
		outbox.remove(List.of(entries.get(1).position())).join();
		outbox.fail(entries.get(2), MqttPublishException.refused("t", 0x87, "not for you")).join();
		outbox.fail(entries.get(3), MqttPublishException.of(MqttPublishException.Kind.UNCERTAIN, "t", "", true, null)).join();
		outbox.release().join();
	}

}
