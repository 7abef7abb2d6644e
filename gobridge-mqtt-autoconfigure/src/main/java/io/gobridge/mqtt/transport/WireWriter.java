package io.gobridge.mqtt.transport;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.WireThreads;
import io.gobridge.mqtt.transport.codec.OutboundBuffer;
import io.gobridge.mqtt.transport.socket.Transport;

/**
 * The one thread that writes to the socket of a connection.
 *
 * @param queue the packets
 * @param transport where they are written
 * @param events told what it does
 * @param patience how long the peer may take to close the connection after the last
 * packet
 */
@RunsOn(RunsOn.Kind.WIRE)
record WireWriter(PacketQueue queue, Transport transport, Events events, Duration patience) implements Runnable {

	/** Small enough that a slow socket shows progress. */
	private static final int CHUNK = 64 * 1024;

	@Override
	public void run() {
		WireThreads.enter();
		try {
			while (!this.queue.isClosed()) {
				// Asked before the packets are taken: what is queued between the two, the
				// DISCONNECT last, would otherwise not be written.
				boolean finishing = this.queue.isFinishing();
				OutboundBuffer packets = this.queue.take();
				if (!packets.isEmpty()) {
					write(packets);
				}
				else if (finishing) {
					// A broker closes the connection when it has read the DISCONNECT.
					// One that sees the end of the stream first may take it for a
					// failure, and ignore the last packets.
					if (!this.queue.awaitClosed(this.patience)) {
						this.transport.outputEnd().close();
						this.events.finished();
					}
					return;
				}
				else {
					this.transport.output().flush();
					this.queue.await();
				}
			}
		}
		catch (Throwable ex) {
			this.events.failed(ex);
		}
	}

	private void write(OutboundBuffer packets) throws IOException {
		OutputStream output = this.transport.output();
		int size = packets.size();
		for (int offset = 0; offset < size; offset += CHUNK) {
			int length = Math.min(CHUNK, size - offset);
			output.write(packets.array(), offset, length);
			this.events.written();
			if (this.queue.written(length)) {
				this.events.writable();
			}
		}
	}

	/**
	 * Told what the writer does.
	 */
	interface Events {

		/** Something was written. */
		void written();

		/** There is room again. */
		void writable();

		/** The last packet was written. */
		void finished();

		/**
		 * The socket no longer takes anything.
		 * @param cause why
		 */
		void failed(Throwable cause);

	}

}
