package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that handled messages are not repeated after routes are merged or renamed, or
 * after a stop on a full volume.
 */
class InboxRepeatTests extends InboxRouterFixture {

	private @Nullable PowerLossDisk disk;

	@Override
	public Path inbox() {
		return (this.disk != null) ? this.disk.directory() : super.inbox();
	}

	@Test
	void crashAfterAMergeRepeatsNothingThatBothRoutesWaitedFor() throws IOException {
		deploy(paused("one", "a"), paused("other", "a"));
		publish("a", "1", "2");
		this.formerly.put("merged", List.of("one", "other"));
		start(running("merged", "a"));
		work();
		crash();
		deploy(running("merged", "a"));
		assertThat(this.handled).containsExactly("merged:1", "merged:2");
	}

	@Test
	void peerThatIsRenamedTwiceInheritsNothingWhileAnotherRouteNamesItsFirstId() {
		deploy(paused("mail", "a"), running("store", "a"));
		publish("a", "1");
		this.formerly.put("archive", List.of("store"));
		this.formerly.put("index", List.of("store"));
		deploy(running("archive", "a"), running("index", "a"));
		deploy(running("renamed", "a"), running("index", "a"));
		assertThat(this.handled).containsExactly("store:1");
		assertThat(reported(Reason.INBOX_STRANDED)).containsExactly("mail");
	}

	@Test
	void stopOnAVolumeThatFilledRightAfterTheFirstStartStoresTheProgress() {
		this.disk = new PowerLossDisk(this.directory);
		this.disk.faults().limitTo(1 << 20);
		start(paused("route", "a"), paused("behind", "a"));
		// Enough messages that recording their progress needs more than the journal's
		// last disk block.
		for (int i = 0; i < 100; i++) {
			publish("a", Integer.toString(i));
		}
		this.disk.faults().fillUp();
		resumeRoute(this.routes.get(0));
		work();
		assertThat(this.handled).hasSize(100);
		stop();
		this.disk.faults().makeRoom();
		deploy(running("route", "a"), paused("behind", "a"));
		assertThat(this.handled).hasSize(100);
	}

}
