package io.gobridge.mqtt.deduplication;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests a shared transaction while another route has taken the budget for batches. */
@EnabledIfMosquitto
@Tag("slow")
class SharedTransactionMemoryTests {

	@Test
	void aTransactionEndsWhenItsPayloadsFillTheRouteShare() {
		try (MosquittoBroker broker = MosquittoBroker.run();
				SharingApplication application = new SharingApplication(broker, DatabaseKind.H2.createEmpty(), false,
						(context) -> {
						})) {
			MemoryBudget.Share other = application.context.getBean(SessionEngines.class)
				.all()
				.iterator()
				.next()
				.settings()
				.router()
				.memory()
				.batches()
				.newShare();
			other.add(Runtime.getRuntime().maxMemory());
			String third = " ".repeat((int) (other.floor() / 24 / 3));

			application.deliver(6, () -> range(1, 6)
				.forEach((id) -> application.peer.publish("readings/a", 1, "{\"id\":" + id + "}" + third)));

			application.awaitHandled(6);
			assertThat(application.transactions()).containsExactly(range(1, 3), range(4, 6));
		}
	}

}
