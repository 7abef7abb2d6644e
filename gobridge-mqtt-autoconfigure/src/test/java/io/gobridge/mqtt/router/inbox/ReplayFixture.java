package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.KeyPrefix;

/** Base class for tests of an inbox that keeps handled messages. */
abstract class ReplayFixture extends BacklogFixture {

	/** Takes effect at the next deployment. */
	Duration retention = Duration.ofHours(1);

	/** Whether received messages have the RETAIN flag. */
	boolean retained;

	private int packetId;

	@Override
	public TestRouter builder(int receiveMaximum) {
		return super.builder(receiveMaximum).retention(this.retention);
	}

	/** Delivers a message that arrives at the time of the test's clock. */
	@Override
	public void receive(String topic, String text) {
		receive(topic, text, null);
	}

	void receive(String topic, String text, Duration expiry, int... identifiers) {
		this.packetId = this.packetId % 65_535 + 1;
		epoch().accept(new StoredDelivery(topic, text.getBytes(StandardCharsets.UTF_8), 1, this.retained, false, null,
				null, null, expiry, false, UserProperties.empty(), IntStream.of(identifiers).boxed().toList(), "test",
				this.clock.now()), this.packetId, identifiers);
	}

	static BacklogSelection all(String route) {
		return selection(route, null).since(Instant.EPOCH);
	}

	long replayable(BacklogSelection selection) {
		return answer(control().count(control().plan(selection))).messages();
	}

	boolean isComplete(String route, Instant from) {
		return answer(control().count(control().plan(all(route).since(from)))).complete();
	}

	ClosedInbox closed(Path directory) {
		return new ClosedInbox(KeyPrefix.ofConfigured("default"),
				new InboxSettings("default", directory, maxSize(), 1 << 20));
	}

	/** Counts and confirms a replay, without running a handler. */
	BacklogOrder replay(BacklogSelection selection) {
		BacklogCount count = answer(control().count(control().plan(selection)));
		return answer(control().replay(control().plan(count.selection())));
	}

	/** Replays all kept messages of a running route, and returns what was handled. */
	List<String> replayed(String route) {
		this.handled.clear();
		BacklogOrder order = replay(all(route));
		settle();
		assertCompleted(order, order.total());
		return List.copyOf(this.handled);
	}

	void pause(String route) {
		pauseRoute(this.registry.find(route));
	}

	List<Path> segments() {
		try (Stream<Path> files = Files.list(inbox())) {
			return files.filter((file) -> file.toString().endsWith(".inbox")).sorted().toList();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	String storedBytes() throws IOException {
		StringBuilder bytes = new StringBuilder();
		for (Path file : segments()) {
			bytes.append(Files.readString(file, StandardCharsets.ISO_8859_1));
		}
		return bytes.toString();
	}

}
