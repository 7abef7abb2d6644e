package io.gobridge.mqtt.transport;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Duration;

import io.gobridge.mqtt.transport.codec.PacketEncoder;
import io.gobridge.mqtt.transport.socket.Transport;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link WireWriter}.
 */
class WireWriterTests {

	private final PacketQueue queue = new PacketQueue();

	private final ByteArrayOutputStream output = new ByteArrayOutputStream();

	private volatile boolean ended;

	private final Transport transport = new Transport(InputStream.nullInputStream(), this.output,
			() -> this.ended = true);

	private Thread disconnect(Duration patience) {
		this.queue.open();
		this.queue.sendLast((out) -> PacketEncoder.MQTT_5.disconnect(out, 0));
		Thread thread = new Thread(new WireWriter(this.queue, this.transport, new NoEvents(), patience));
		thread.setDaemon(true);
		thread.start();
		return thread;
	}

	/**
	 * Artemis takes the end of the stream for a failure if it sees it before it has
	 * handled the DISCONNECT, and keeps a session that was to end.
	 */
	@Test
	void leavesItToTheBrokerToEndTheStreamAfterADisconnect() throws InterruptedException {
		Thread writer = disconnect(Duration.ofMinutes(1));
		await().until(() -> !writer.isAlive() || writer.getState() == Thread.State.TIMED_WAITING);
		this.queue.close();
		writer.join();
		assertThat(this.output.toByteArray()).containsExactly(0xE0, 0);
		assertThat(this.ended).isFalse();
	}

	@Test
	void endsTheStreamIfTheBrokerDoesNot() throws InterruptedException {
		disconnect(Duration.ofMillis(1)).join();
		assertThat(this.ended).isTrue();
	}

	private static final class NoEvents implements WireWriter.Events {

		@Override
		public void written() {
		}

		@Override
		public void writable() {
		}

		@Override
		public void finished() {
		}

		@Override
		public void failed(Throwable cause) {
			throw new AssertionError(cause);
		}

	}

}
