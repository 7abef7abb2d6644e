package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeoutException;

/**
 * Measures how fast a client receives from its own Mosquitto, with a handler that only
 * counts the messages.
 */
final class IntakeTrack extends RateTrack {

	private final Tally tally = new Tally(ReadingPublisher.PAYLOAD_SIZE);

	private final Mosquitto broker;

	private final ReadingPublisher publisher;

	private final Contender.Connection connection;

	IntakeTrack(Contender contender, int receiveMaximum) throws Exception {
		super(contender.id());
		this.broker = Mosquitto.start(List.of(Setup.RAISED_QUEUE), ProcessBuilder.Redirect.DISCARD);
		try {
			this.publisher = new ReadingPublisher(this.broker.port());
			this.connection = contender.start(new Contender.Broker(this.broker.port(), 1, receiveMaximum), this.tally);
		}
		catch (Exception ex) {
			this.broker.close();
			throw ex;
		}
	}

	@Override
	void connect() throws Exception {
		Await.until("the subscription of " + id(), () -> {
			this.publisher.reading(Ingest.ROW, 0);
			this.publisher.flush();
			return this.tally.count() > 0;
		});
	}

	@Override
	void transfer(int messages) throws IOException, TimeoutException {
		long before = this.tally.count();
		this.publisher.flood(Fleet.healthy(Ingest.ROW, 1), messages, AHEAD, () -> this.tally.count() - before);
	}

	@Override
	void finish(int messages) {
		if (this.tally.failure() != null) {
			throw new IllegalStateException(this.tally.failure());
		}
	}

	@Override
	void disconnect() throws Exception {
		try (this.broker; this.publisher) {
			this.connection.stop();
		}
	}

}
