package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

/**
 * Measures how fast a client receives from its own Mosquitto, with a handler that only
 * counts the messages.
 */
final class IntakeTrack extends RateTrack {

	private final Tally tally;

	private final Input input;

	private final Mosquitto broker;

	private final ReadingPublisher publisher;

	private final Contender.Connection connection;

	IntakeTrack(Contender contender, int receiveMaximum) throws Exception {
		this(contender, receiveMaximum, new Input(ReadingPublisher.PAYLOAD_SIZE, Ingest.SITES, AHEAD),
				Mosquitto.start(List.of(Setup.RAISED_QUEUE), ProcessBuilder.Redirect.DISCARD));
	}

	IntakeTrack(Contender contender, int receiveMaximum, Input input, Mosquitto broker) throws Exception {
		super(contender.id());
		this.input = input;
		this.tally = new Tally(input.payloadSize());
		this.broker = broker;
		try {
			this.publisher = new ReadingPublisher(this.broker.port());
			this.publisher.padTo(input.payloadSize());
			this.connection = contender.start(new Contender.Broker(this.broker.port(), 1, receiveMaximum), this.tally);
		}
		catch (Exception ex) {
			this.broker.close();
			throw ex;
		}
	}

	@Override
	Map<Role, List<ProcessHandle>> processes() {
		return Map.of(Role.APPLICATION, List.of(ProcessHandle.current()), Role.MOSQUITTO,
				List.of(this.broker.handle()));
	}

	@Override
	int smallestRun() {
		return this.input.ahead();
	}

	@Override
	int runUnit() {
		return this.input.ahead();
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
		Fleet fleet = new Fleet(Ingest.ROW, 1, this.input.devices(), 0, Fleet.Defect.CONSTRAINT);
		this.publisher.flood(fleet, messages, this.input.ahead(), () -> this.tally.count() - before);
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
