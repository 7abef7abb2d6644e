package io.gobridge.mqtt.test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.session.ConnectionListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link WirelessSession}. The tasks of its reader thread are queued, and run
 * only when the test calls {@code read()}.
 */
class WirelessSessionTests {

	private final Queue<Runnable> reader = new ArrayDeque<>();

	private final WirelessSession session = new WirelessSession("client", this.reader::add, (publish) -> {
	});

	private final ConnectionListener listener = mock(ConnectionListener.class);

	private final List<MqttDelivery> received = new ArrayList<>();

	private final AtomicBoolean awaited = new AtomicBoolean(true);

	private final BooleanSupplier isAwaited = this.awaited::get;

	@BeforeEach
	void listen() {
		willAnswer((call) -> this.received.add(call.getArgument(0))).given(this.listener)
			.publish(any(), anyInt(), any());
	}

	@Test
	void aMessageWithoutAnOutcomeComesAgainOnTheNextConnection() {
		connect();
		send();
		connect();
		assertThat(this.received).extracting(MqttDelivery::duplicate).containsExactly(false, true);
	}

	@Test
	void aMessageWithAnOutcomeDoesNotComeAgain() {
		connect();
		send();
		this.awaited.set(false);
		connect();
		assertThat(this.received).hasSize(1);
	}

	@Test
	void aMessageThatTheTestHasGivenUpDoesNotComeAgain() {
		connect();
		send();
		this.session.forget(this.isAwaited);
		connect();
		assertThat(this.received).hasSize(1);
	}

	@Test
	void aMessageThatIsSentWhileTheClientConnectsComesOnce() {
		this.session.connect(false, 1024, this.listener);
		send();
		assertThat(this.received).extracting(MqttDelivery::duplicate).containsExactly(false);
	}

	private void connect() {
		this.session.connect(false, 1024, this.listener);
		read();
	}

	private void send() {
		this.session.deliver("default", TestMessage.to("doors/1"), this.isAwaited);
		read();
	}

	private void read() {
		while (!this.reader.isEmpty()) {
			this.reader.remove().run();
		}
	}

}
