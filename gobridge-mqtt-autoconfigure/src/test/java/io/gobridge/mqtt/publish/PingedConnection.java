package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A connection that moves bytes and answers PINGREQ only when its test says so.
 */
final class PingedConnection extends FakeConnection {

	private final List<CompletableFuture<Void>> pings = new ArrayList<>();

	private int dueAnswers;

	private long reads;

	private long writes;

	void read() {
		this.reads++;
	}

	void write() {
		this.writes++;
	}

	void answerPings() {
		for (; this.dueAnswers > 0; this.dueAnswers--) {
			read();
			this.pings.remove(0).complete(null);
		}
	}

	void discardPingAnswers() {
		this.dueAnswers = 0;
	}

	@Override
	public CompletableFuture<Void> ping() {
		CompletableFuture<Void> ping = new CompletableFuture<>();
		this.pings.add(ping);
		this.dueAnswers++;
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
