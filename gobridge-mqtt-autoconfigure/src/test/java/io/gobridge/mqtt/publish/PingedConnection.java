package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A connection that moves bytes and answers PINGREQ only when its test says so.
 */
final class PingedConnection extends FakeConnection {

	private final List<CompletableFuture<Void>> pings = new ArrayList<>();

	private long reads;

	private long writes;

	void read() {
		this.reads++;
	}

	void write() {
		this.writes++;
	}

	void answerPings() {
		while (!this.pings.isEmpty()) {
			read();
			this.pings.remove(0).complete(null);
		}
	}

	@Override
	public CompletableFuture<Void> ping() {
		CompletableFuture<Void> ping = new CompletableFuture<>();
		this.pings.add(ping);
		return ping;
	}

	@Override
	public long lastRead() {
		return this.reads;
	}

	@Override
	public long lastWriteAheadOfPing() {
		return this.writes;
	}

}
