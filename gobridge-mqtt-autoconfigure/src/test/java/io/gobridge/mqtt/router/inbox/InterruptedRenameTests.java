package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.DiskFaults.Operation;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests renaming a route and rolling that back, if the process is killed while the inbox
 * rewrites the backlog for the new id.
 */
class InterruptedRenameTests extends BacklogFixture {

	/** Enough messages for three of the inbox's segment files. */
	private static final int MESSAGES = 130;

	private final Queue<Runnable> inboxTasks = new ArrayDeque<>();

	private PowerLossDisk disk;

	private int folders;

	private String folder = "first";

	private boolean stepping;

	@BeforeEach
	void createDisk() {
		this.disk = new PowerLossDisk(this.directory);
	}

	@Override
	public Path inbox() {
		return this.disk.directory().resolve(this.folder);
	}

	@Override
	Executor inboxThread() {
		return (task) -> {
			if (this.stepping) {
				this.inboxTasks.add(task);
			}
			else {
				this.loop.execute(task);
			}
		};
	}

	/**
	 * The parameters are the route's {@code formerly} setting in three successive
	 * deployments. An empty value leaves it unset.
	 */
	@ParameterizedTest
	@Tag("slow")
	@CsvSource({ "r, r2, r", "r, , r", ", , " })
	void backlogIsHandledWholeAfterAKillAtEachStep(String rename, String rollback, String again) {
		deploy(paused("r", "a/#"));
		publishNumbers(0, MESSAGES);

		List<String> renames = killAtEachStep(this.folder, "r2", rename);
		assertThat(renames).hasSizeGreaterThan(6);
		for (String renamed : renames) {
			for (String rolledBack : killAtEachStep(renamed, "r", rollback)) {
				stop();
				this.folder = rolledBack;
				this.handled.clear();
				formerly("r2", again);
				deploy(running("r2", "a/#"));

				assertThat(this.handled).as("killed in %s and %s", renamed, rolledBack)
					.isEqualTo(numbers("r2", 0, MESSAGES, 1));
				assertThat(reported(Reason.INBOX_STRANDED)).isEmpty();
			}
		}
	}

	@Test
	void routeThatRanBetweenTwoPeriodsOfTheOwnerIsNoPeer() {
		deploy(paused("r", "a/#"));
		publishNumbers(0, 4);
		deploy(running("between", "a/+"));
		deploy(paused("r", "a/#"));
		formerly("r2", "r");
		deploy(paused("r2", "a/#"));
		formerly("between", "r2");
		deploy(running("between", "a/+"));

		assertThat(this.handled).isEqualTo(numbers("between", 0, 4, 1));
	}

	@Test
	void peerOfAnEarlierOwnerStaysOneAfterARollback() {
		deploy(paused("r", "a/#"), running("peer", "a/+"));
		publishNumbers(0, 4);
		this.handled.clear();
		formerly("r2", "r");
		deploy(paused("r2", "a/#"));
		formerly("r", "r2");
		deploy(paused("r", "a/#"));
		formerly("peer", "r");
		deploy(running("peer", "a/+"));

		assertThat(this.handled).isEmpty();
		assertThat(reported(Reason.INBOX_STRANDED)).containsExactly("r");
	}

	/**
	 * Starts a route on a copy of an inbox, with a checkpoint after each rewritten
	 * segment. No handler runs.
	 * @return copies of the inbox, as a kill would leave it before each sync and at the
	 * end
	 */
	private List<String> killAtEachStep(String from, String route, String formerId) {
		stop();
		this.folder = copy(from);
		formerly(route, formerId);
		List<String> kills = new ArrayList<>();
		this.stepping = true;
		start(running(route, "a/#"));
		this.disk.faults().failWhen((operation) -> {
			if (operation == Operation.SYNC) {
				kills.add(copy(this.folder));
			}
			else if (operation == Operation.RENAME) {
				this.loop.advance(Duration.ofMillis(500));
			}
			return false;
		});
		while (!this.inboxTasks.isEmpty()) {
			this.inboxTasks.remove().run();
		}
		kills.add(copy(this.folder));
		this.disk.faults().failWhen((operation) -> false);
		this.stepping = false;
		return kills;
	}

	private void formerly(String route, String formerId) {
		this.formerly.clear();
		this.formerly.put(route, (formerId != null) ? List.of(formerId) : List.of());
	}

	private String copy(String from) {
		String to = "copy-" + this.folders++;
		try {
			FileSystemUtils.copyRecursively(this.directory.resolve(from), this.directory.resolve(to));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return to;
	}

}
