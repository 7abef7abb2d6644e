package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;

import io.gobridge.mqtt.store.PowerLossDisk;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ClosedInboxTests extends ClosedInboxContract {

	@Test
	void sourceKeepsWhatAFullTargetCannotTake() throws IOException {
		leave(this.source, 10_000, 1, 2);
		PowerLossDisk disk = new PowerLossDisk(Files.createDirectory(this.target.resolve("disk")), () -> {
		});
		disk.setFull(true);
		try (ClosedInbox from = open(this.source, MAX_SIZE); ClosedInbox to = open(disk.directory(), MAX_SIZE)) {
			assertThatExceptionOfType(StoreException.class).isThrownBy(() -> from.moveTo(to))
				.withMessageContaining("full");
		}
		SteppedInbox inbox = new SteppedInbox(this.source, MAX_SIZE, "a");
		assertThat(inbox.drain("a")).containsExactly(1, 2);
		inbox.close();
	}

	@Test
	void inboxInUseIsRefused() {
		SteppedInbox inbox = new SteppedInbox(this.source, MAX_SIZE, "a");
		assertThatExceptionOfType(StoreException.class).isThrownBy(() -> open(this.source, MAX_SIZE));
		inbox.close();
	}

}
