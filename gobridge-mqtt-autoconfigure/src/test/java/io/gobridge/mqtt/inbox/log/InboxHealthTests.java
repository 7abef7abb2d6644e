package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.StoreDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class InboxHealthTests {

	private final Degradations degradations = new Degradations("test", new SteppedClock());

	private InboxHealth health;

	@TempDir
	Path path;

	private StoreDirectory directory;

	@BeforeEach
	void lock() {
		this.directory = StoreDirectory.lock(this.path, "gobridge.mqtt.");
		this.health = new InboxHealth("test", 1000, this.directory, this.degradations, (evidence) -> {
		});
	}

	@AfterEach
	void release() {
		this.directory.release();
	}

	@Test
	void fillingIsReportedFromFourFifths() {
		this.health.checkSize(800);
		assertThat(reasons()).containsExactly(Reason.INBOX_FILLING);
		assertThat(this.degradations.current().get(0).text()).contains("80 %", "inbox.max-size");
		this.health.checkSize(799);
		assertThat(reasons()).isEmpty();
	}

	@Test
	void eachCauseOfABlockEndsOnItsOwn() throws IOException {
		this.health.checkDamage();
		this.health.full(true);
		this.health.failed("written", new IOException("No space left on device"));
		this.health.failed("sorted", new IOException("Input/output error"));
		this.health.succeeded("written");
		assertThat(this.degradations.current()).extracting(Degradation::subject)
			.containsExactlyInAnyOrder("full", "sorted");
		assertThat(this.health.isTroubled()).isTrue();

		this.health.full(false);
		this.health.succeeded("sorted");
		assertThat(reasons()).isEmpty();
		assertThat(this.health.isTroubled()).isFalse();
	}

	@Test
	void textOfAnUnexpectedFailureStaysOutOfTheReport() {
		this.health.failed("sorted", new IllegalStateException("payload"));
		assertThat(this.degradations.current().get(0).text()).contains("IllegalStateException")
			.doesNotContain("payload");
	}

	@Test
	void damageIsReportedUntilEachCopyIsGone() throws IOException {
		Path file = Files.writeString(this.path.resolve("segment"), "once");
		this.health.damaged(file, "a part is unreadable");
		Files.writeString(file, "twice");
		this.health.damaged(file, "a part is unreadable");
		assertThat(this.path.resolve("segment.damaged")).hasContent("once");
		assertThat(this.path.resolve("segment.2.damaged")).hasContent("twice");

		Files.delete(this.path.resolve("segment.damaged"));
		this.health.checkDamage();
		assertThat(reasons()).containsExactly(Reason.INBOX_DAMAGED);
		Files.delete(this.path.resolve("segment.2.damaged"));
		this.health.checkDamage();
		assertThat(reasons()).isEmpty();
	}

	@Test
	void closingEndsOnlyItsOwnReports() throws IOException {
		this.degradations.begin(ProblemKind.BACKLOG_WITHOUT_ROUTE, "route", "stranded", "Bring it back");
		this.health.checkSize(1000);
		this.health.full(true);
		this.health.missing(this.path.resolve("segment"), "lost");
		assertThat(reasons()).hasSize(4);
		this.health.closed();
		assertThat(reasons()).containsExactly(Reason.INBOX_STRANDED);
	}

	private List<Reason> reasons() {
		return this.degradations.current().stream().map(Degradation::reason).toList();
	}

}
