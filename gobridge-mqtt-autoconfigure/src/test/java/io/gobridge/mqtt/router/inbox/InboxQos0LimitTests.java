package io.gobridge.mqtt.router.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.router.support.RouterStatistics.Shed;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.DiskFaults.Operation;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how much of the inbox and the heap QoS 0 messages may use, and how drops are
 * reported.
 */
@Tag("slow")
class InboxQos0LimitTests extends InboxQos0Fixture {

	private static final Duration QUIET = Duration.ofSeconds(11);

	private static final String LARGE = "x".repeat(2000);

	private final List<Runnable> hanging = new ArrayList<>();

	private PowerLossDisk disk;

	private boolean hangs;

	@BeforeEach
	void createVolume() {
		this.disk = new PowerLossDisk(this.directory);
	}

	@Override
	public Path inbox() {
		return this.disk.directory().resolve("inbox");
	}

	@Override
	Executor inboxThread() {
		return (task) -> (this.hangs ? (Executor) this.hanging::add : this.loop).execute(task);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2000 })
	void lastFifthIsLeftToQos1(int payload) {
		deploy(paused("r", "a"), paused("second", "a"), paused("third", "a"));
		int sent = fillWithQos0("x".repeat(payload));
		assertThat(bytes()).isBetween(SIZE * 78L / 100, SIZE * 4L / 5);
		long dropped = shed(Shed.INBOX_FULL);

		publish("a", "x".repeat(SIZE / 6));
		assertThat(this.connection.written).hasSize(1);
		pass(QUIET);
		assertThat(reported(Reason.INBOX_DROPPING)).as("while there is no room").containsExactly("inbox-full");
		assertThat(reported(Reason.INBOX_BLOCKED)).isEmpty();

		this.routes.forEach(this::resumeRoute);
		pass(QUIET);
		assertThat(this.handled).hasSize(3 * (int) (sent - dropped + 1));
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void qos0IsDroppedAtOnceWhileQos1WaitsForRoom() {
		deploy(paused("r", "a"));
		fillWithQos0(LARGE);
		publish("a", "x".repeat(SIZE / 3));
		long before = shed(Shed.INBOX_FULL);
		receiveQos0("a", LARGE);
		work();
		assertThat(this.connection.written).isEmpty();
		assertThat(shed(Shed.INBOX_FULL)).isEqualTo(before + 1);
	}

	@Test
	void qos0ThatFitsDoesNotOvertakeQos1ThatWaitsForRoom() {
		deploy(paused("r", "a"));
		publish("a", "1".repeat(SIZE / 2), "2".repeat(SIZE / 2));
		receiveQos0("a", "3");
		settle();
		resumeRoute(this.routes.get(0));
		pass(Duration.ofSeconds(3));
		assertThat(this.handled).extracting((call) -> call.substring(0, 3)).containsExactly("r:1", "r:2", "r:3");
	}

	@Test
	void messageLargerThanItsRoomIsDroppedAndHoldsUpNothing() {
		deploy(running("r", "a"));
		receiveQos0("a", "x".repeat(SIZE), "next");
		work();
		assertThat(this.handled).containsExactly("r:next");
		assertThat(reported(Reason.INBOX_DROPPING)).containsExactly("inbox-full");
		pass(QUIET);
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void intakeResumesWhenAVolumeThatOthersFilledHasRoomAgain() {
		this.disk.faults().limitTo(4 * SIZE);
		deploy(running("r", "a"));
		this.disk.faults().fillUp();
		receiveQos0("a", LARGE);
		settle();
		receiveQos0("a", LARGE);
		pass(QUIET);
		assertThat(reported(Reason.INBOX_DROPPING)).containsExactly("inbox-full");
		this.disk.faults().makeRoom();
		pass(QUIET);
		receiveQos0("a", "after");
		settle();
		assertThat(this.handled).endsWith("r:after").hasSize(3 - (int) shed(Shed.INBOX_FULL));
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void messagesWaitForADiskThatFails() {
		deploy(running("r", "a"));
		this.disk.faults().failWhen((operation) -> operation == Operation.WRITE);
		receiveQos0("a", numbers(20));
		settle();
		assertThat(this.handled).isEmpty();
		this.disk.faults().failWhen((operation) -> false);
		settle();
		assertThat(this.handled).isEqualTo(numbersOf("r", 20));
	}

	@Test
	void queueBeforeAHangingDiskIsBoundedInBytes() {
		deploy(running("r", "a"));
		Heavy message = new Heavy((int) (Runtime.getRuntime().maxMemory() / 1000));
		this.hangs = true;
		for (int i = 0; i < 300; i++) {
			epoch().accept(message, 0, NONE);
		}
		assertThat(300 - shed(Shed.INBOX_QUEUE_FULL)).as("thousandths of the heap").isBetween(95L, 100L);
		pass(QUIET);
		assertThat(reported(Reason.INBOX_DROPPING)).containsExactly("inbox-queue-full");

		this.hangs = false;
		this.hanging.forEach(Runnable::run);
		pass(QUIET);
		assertThat(this.degradations.current()).isEmpty();
		long before = shed(Shed.INBOX_QUEUE_FULL);
		for (int i = 0; i < 90; i++) {
			epoch().accept(message, 0, NONE);
		}
		assertThat(shed(Shed.INBOX_QUEUE_FULL)).as("after the heap was given back").isEqualTo(before);
	}

	/**
	 * Sends QoS 0 messages until the inbox drops them, and returns how many were sent in
	 * all.
	 */
	private int fillWithQos0(String text) {
		int sent = 0;
		for (int round = 0; round < 3 || shed(Shed.INBOX_FULL) == 0; round++) {
			for (int i = 0; i < 2000 / (1 + text.length() / 100); i++, sent++) {
				receiveQos0("a", text);
			}
			work();
		}
		// Fill the rest with single messages, because the inbox overestimates the size of
		// a batch and so leaves some room.
		for (int i = 0; i < 1000; i++, sent++) {
			receiveQos0("a", text);
			work();
		}
		return sent;
	}

	private long bytes() {
		return Objects.requireNonNull(this.router.inbox()).bytes();
	}

	/** A message that reports a large size without allocating it. */
	private record Heavy(int estimatedSize) implements FirstDelivery {

		@Override
		public String topic() {
			return "a";
		}

		@Override
		public byte[] payload() {
			return new byte[0];
		}

		@Override
		public int qos() {
			return 0;
		}

	}

}
