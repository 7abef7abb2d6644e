package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.gobridge.mqtt.engine.inventory.Sites.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the bytes of expired messages and of dead letters leave the inbox of a
 * removed session, and that its backlog stays.
 */
@EnabledIfMosquitto
@Tag("slow")
@Timeout(240)
class RemovedSessionScrubbingTests {

	private static final String RETENTION = "inbox.retention=24h";

	private static final String HANDLED = "1717171717";

	private final LeapingClock clock = new LeapingClock();

	@TempDir
	private Path store;

	@AutoClose
	private Sites sites;

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void keptMessagesExpireAndTheBacklogStays(String preset) {
		this.sites = new Sites(preset, DatabaseKind.POSTGRESQL, this.store);
		start(RETENTION);
		this.sites.connect("a");
		this.sites.publish(HANDLED);
		eventually().until(() -> this.sites.handled.size() == 1);
		this.sites.awaitBacklog("a", 0);
		this.sites.leaveBacklog("a");
		this.sites.remove("a");
		start(RETENTION);

		leap(Duration.ofHours(23));
		assertThat(inboxBytes()).contains(HANDLED);
		leap(Duration.ofHours(2));
		assertThat(inboxBytes()).doesNotContain(HANDLED);

		this.sites.connect("a");
		this.sites.resume("a");
		eventually().untilAsserted(() -> assertThat(this.sites.handled).containsExactly("a:" + HANDLED, "a:1"));
		assertThat(this.sites.engine("a").degradations().current()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void deletedDeadLetterLeaves(String preset) {
		this.sites = new Sites(preset, DatabaseKind.POSTGRESQL, this.store);
		start();
		this.sites.connect("a");
		this.sites.leaveDeadLetter("a");
		this.sites.pause("a");
		// A segment that is mostly backlog is not compacted for its room.
		for (int number = 0; number < 100; number++) {
			this.sites.publish("1");
		}
		this.sites.awaitBacklog("a", 100);
		this.sites.remove("a");
		this.sites.bean(MqttDeadLetters.class).delete(this.sites.deadLetters("a").getFirst().id());
		assertThat(inboxBytes()).contains("unreadable");

		leap(Duration.ofHours(1));
		assertThat(inboxBytes()).doesNotContain("unreadable");
		assertThat(this.sites.stranded()).singleElement().asString().contains("holds 100 messages");
	}

	@ParameterizedTest
	@ValueSource(strings = { "resilient", "replicated" })
	void keptMessagesOfASessionThatIsNoLongerConfiguredExpire(String preset) {
		this.sites = new Sites(preset, DatabaseKind.POSTGRESQL, this.store);
		this.sites.start(TestApplication.of(Meters.class), RETENTION, "url=" + this.sites.broker.url());
		this.sites.awaitSubscription("default");
		this.sites.publish(HANDLED);
		eventually().until(() -> this.sites.bean(Meters.class).handled);
		this.sites.awaitBacklog("default", 0);
		// The other sessions have no retention.
		start();

		leap(Duration.ofHours(23));
		assertThat(inboxBytes()).contains(HANDLED);
		leap(Duration.ofHours(2));
		assertThat(inboxBytes()).doesNotContain(HANDLED);
	}

	private void start(String... keys) {
		this.sites.start(TestApplication.of().bean(SessionClock.class, this.clock), keys);
	}

	/** Lets time pass, and runs the periodic checks before and after. */
	private void leap(Duration time) {
		this.sites.stranded();
		this.clock.ahead = this.clock.ahead.plus(time);
		this.sites.stranded();
	}

	private String inboxBytes() {
		StringBuilder bytes = new StringBuilder();
		this.sites.sql.queryForList("SELECT CONTENT FROM GOBRIDGE_INBOX", byte[].class)
			.forEach((row) -> bytes.append(new String(row, StandardCharsets.ISO_8859_1)));
		try (Stream<Path> files = Files.walk(this.store.resolve("inbox"))) {
			for (Path file : files.filter((any) -> any.toString().endsWith(".inbox")).toList()) {
				bytes.append(Files.readString(file, StandardCharsets.ISO_8859_1));
			}
		}
		catch (NoSuchFileException ex) {
			assertThat(this.sites.isReplicated()).as("needs no directory").isTrue();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return bytes.toString();
	}

	static class Meters {

		volatile boolean handled;

		@MqttRoute(topic = "meters/#")
		void read(String reading) {
			this.handled = true;
		}

	}

	private static final class LeapingClock implements SessionClock {

		private volatile Duration ahead = Duration.ZERO;

		@Override
		public long nanoTime() {
			return System.nanoTime() + this.ahead.toNanos();
		}

		@Override
		public Instant now() {
			return Instant.now().plus(this.ahead);
		}

	}

}
