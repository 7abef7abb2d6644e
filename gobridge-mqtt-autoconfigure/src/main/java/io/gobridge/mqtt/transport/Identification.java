package io.gobridge.mqtt.transport;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.ProcessTimer;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.MqttAuthenticator;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.transport.codec.AuthPacket;
import io.gobridge.mqtt.transport.codec.MalformedPacketException;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.jspecify.annotations.Nullable;

/**
 * Who we are to the broker on one connection: user name and password, and the exchanges
 * of enhanced authentication (MQTT 5, section 4.12) if there is an authenticator. The
 * code of the application behind them runs on a thread that the session keeps for it, and
 * is interrupted when the connection ends.
 */
final class Identification {

	private final PahoConnection connection;

	private final ConnectRequest request;

	private final @Nullable MqttAuthenticator authenticator;

	private final ThreadPoolExecutor thread;

	private volatile MqttCredentials credentials = MqttCredentials.NONE;

	private volatile MqttAuthenticator.@Nullable Exchange exchange;

	private volatile byte @Nullable [] initial;

	private volatile @Nullable Future<?> question;

	private volatile @Nullable Future<?> renewal;

	private volatile @Nullable String method;

	private volatile boolean over;

	/**
	 * Prepares to identify the client on one connection.
	 * @param thread the thread on which the application is asked
	 */
	Identification(PahoConnection connection, ConnectRequest request, ThreadPoolExecutor thread) {
		this.connection = connection;
		this.request = request;
		this.authenticator = request.authenticator();
		this.thread = thread;
	}

	/**
	 * Finds out what goes into the CONNECT. The reader waits here for the application.
	 * @return whether the attempt may continue
	 */
	boolean begin() {
		if (this.authenticator == null && !this.request.credentials().mayBlock()) {
			this.credentials = known(this.request);
			return true;
		}
		ask(() -> {
			MqttCredentials given = Objects.requireNonNull(this.request.credentials().credentials());
			if (this.authenticator != null) {
				this.initial = beginExchange(this.authenticator);
			}
			return given;
		}, (given) -> this.credentials = given);
		return awaitAnswer();
	}

	/**
	 * The credentials that can be had without asking the application.
	 */
	static MqttCredentials known(ConnectRequest request) {
		try {
			return request.credentials().mayBlock() ? MqttCredentials.NONE : request.credentials().credentials();
		}
		catch (Exception ex) {
			throw new IllegalStateException("Credentials that do not block must not throw either");
		}
	}

	private byte @Nullable [] beginExchange(MqttAuthenticator authenticator) throws Exception {
		MqttAuthenticator.Exchange begun = authenticator.begin();
		this.exchange = begun;
		return begun.initial();
	}

	/**
	 * Adds what was found out.
	 */
	void applyTo(MqttConnectionOptions options) {
		ConnectOptions.setCredentials(options, this.credentials);
		if (this.authenticator != null) {
			options.setAuthMethod(this.authenticator.method());
			options.setAuthData(this.initial);
		}
	}

	/**
	 * The CONNECT is sent with this Authentication Method, which a customizer may have
	 * set.
	 */
	void sent(@Nullable String method) {
		this.method = method;
	}

	@Nullable String method() {
		return this.method;
	}

	/**
	 * Whether the application is being asked.
	 */
	boolean isAsking() {
		Future<?> asked = this.question;
		return asked != null && !asked.isDone();
	}

	private <T> void ask(Callable<T> ask, Consumer<T> then) {
		this.question = this.thread.submit(() -> {
			try {
				T answer = ask.call();
				if (!this.over) {
					then.accept(answer);
				}
			}
			catch (Throwable ex) {
				this.connection.end().cut(Disconnections.notIdentified(ex));
			}
		});
		if (this.over) {
			end();
		}
	}

	/**
	 * The broker continues an exchange, or has accepted a later one.
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	void received(AuthPacket packet) throws MalformedPacketException {
		MqttAuthenticator.Exchange running = this.exchange;
		MqttAuthenticator with = this.authenticator;
		if (running == null || with == null) {
			throw MalformedPacketException.protocolError("AUTH that was not requested");
		}
		if (packet.method() != null && !packet.method().equals(with.method())) {
			throw MalformedPacketException.protocolError("AUTH with another Authentication Method");
		}
		if (packet.reasonCode() == AuthPacket.CONTINUE) {
			ask(() -> AuthPacket.encode(AuthPacket.CONTINUE, with.method(), running.respond(packet.data())),
					this.connection::sendForeign);
		}
		else {
			this.exchange = null;
			ask(() -> running.accepted(packet.data()), this::holdsFor);
		}
	}

	/**
	 * The broker has accepted the connection. The reader waits here for the application,
	 * within the bound of the attempt: nothing after the CONNACK may be taken from a
	 * broker that has yet to prove who it is.
	 * @param last the Authentication Data of the CONNACK
	 * @return whether the connection may continue
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	boolean accepted(byte[] last) {
		MqttAuthenticator.Exchange running = this.exchange;
		if (running == null) {
			return true;
		}
		this.exchange = null;
		ask(() -> running.accepted(last), this::holdsFor);
		return awaitAnswer();
	}

	private boolean awaitAnswer() {
		try {
			Objects.requireNonNull(this.question).get();
		}
		catch (CancellationException | ExecutionException ex) {
			return false;
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return false;
		}
		return !this.connection.end().isDecided();
	}

	private void holdsFor(@Nullable Duration validity) {
		if (validity != null) {
			this.renewal = ProcessTimer.after(validity, this::again);
			if (this.over) {
				PahoConnection.cancel(this.renewal);
			}
		}
	}

	private void again() {
		MqttAuthenticator with = this.authenticator;
		if (with != null && !this.over) {
			ask(() -> AuthPacket.encode(AuthPacket.AUTHENTICATE_AGAIN, with.method(), beginExchange(with)),
					this.connection::sendForeign);
		}
	}

	/**
	 * The connection has ended.
	 */
	void end() {
		this.over = true;
		PahoConnection.cancel(this.renewal);
		Future<?> asked = this.question;
		if (asked != null && !asked.isDone()) {
			// An interrupt closes the channel that the thread uses, which may block.
			this.connection.end().closeAside(() -> {
				asked.cancel(true);
				this.thread.purge();
			});
		}
	}

}
