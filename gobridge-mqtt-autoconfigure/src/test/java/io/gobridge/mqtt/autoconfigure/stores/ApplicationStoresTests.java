package io.gobridge.mqtt.autoconfigure.stores;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.application.failures.FailurePolicyTests.OwnLedger;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;

import static org.assertj.core.api.Assertions.assertThat;

class ApplicationStoresTests {

	private static final LedgerIdentity SESSION = LedgerIdentity.of("mqtt://broker", "client");

	@Test
	void aLedgerThatKnowsNoProtocolsServesMqtt5AndNamesTheCureForOthers() {
		SubscriptionLedger ledger = ledger(new OwnLedger());
		ledger.remember(SESSION, List.of(LedgerEntry.of(TopicFilter.of("a")))).join();
		assertThat(ledger.read(SESSION).join().orElseThrow().protocolLevel()).isEqualTo(LedgerHistory.MQTT_5);
		assertThat(ledger.speaks(SESSION, LedgerHistory.MQTT_3_1_1)).failsWithin(Duration.ofSeconds(20))
			.withThrowableThat()
			.withCauseInstanceOf(StoreException.class)
			.withMessageContaining("Implement SubscriptionLedger.speaks");
	}

	@Test
	void aLedgerIsAskedToTakeAHistoryOverAndAnswersWithTheOneToUse() {
		OwnLedger taken = new OwnLedger();
		SubscriptionLedger ledger = ledger(new OwnLedger() {

			@Override
			public CompletableFuture<SubscriptionLedger> takeOver(LedgerIdentity identity, BooleanSupplier ours) {
				return CompletableFuture.completedFuture(taken);
			}

		});
		ledger.takeOver(SESSION, () -> true)
			.thenCompose((next) -> next.remember(SESSION, List.of(LedgerEntry.of(TopicFilter.of("a")))))
			.join();
		assertThat(taken.histories).containsOnlyKeys(SESSION);
		assertThat(taken.threads).allMatch((thread) -> thread.startsWith("gobridge-mqtt-own-store-"));
	}

	private static SubscriptionLedger ledger(OwnLedger bean) {
		DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
		beans.registerSingleton("own", bean);
		return Objects.requireNonNull(new ApplicationStores(beans, "user", List.of("default")).ledger("default"));
	}

}
