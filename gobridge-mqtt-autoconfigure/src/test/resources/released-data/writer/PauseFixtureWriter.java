package io.gobridge.mqtt.pause;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.store.RecordFiles;

/** Stores pauses of every kind, as files or in a ledger. */
public final class PauseFixtureWriter {

	private static final Instant SINCE = Instant.parse("2020-05-01T10:15:30.123Z");

	public static void write(Path directory) {
		write(new DirectoryPauseStore(new RecordFiles(directory, "pauses", "gobridge.mqtt."), Runnable::run));
	}

	public static void write(SubscriptionLedger ledger) {
		write(LedgerPauseStore.of(ledger, "paused"));
	}

	private static void write(PauseStore store) {
		store.add(new Pause("readings", "default", true, true, SINCE, List.of("renamed"))).join();
		store.add(new Pause("tenant/ä 1+#", "default", true, false, SINCE, List.of())).join();
		store.add(new Pause("alarms", "default", false, true, SINCE, List.of())).join();
	}

}
