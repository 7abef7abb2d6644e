package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;

import io.gobridge.mqtt.engine.election.ConnectionTrial;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectionFailure;
import io.gobridge.mqtt.session.SessionConnectException;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import io.gobridge.mqtt.transport.PahoBrokerConnector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import org.springframework.util.Assert;

/**
 * Runs connection tests ({@link ConnectionTrial}) on a bounded pool. The configuration
 * keys of a test are first validated like those of a provided session. Thread-safe.
 */
public final class ConnectionTrials implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(ConnectionTrials.class);

	/** The session name that the application's beans see during a test. */
	private static final String NAME = "connection-test";

	private static final int MAX_RUNNING = 16;

	private static final int MAX_PENDING = 256;

	private final SessionClock clock;

	private final BiFunction<String, Map<String, String>, EngineSettings> settings;

	private final List<MqttConnectionOptionsCustomizer> customizers;

	private final @Nullable BrokerConnector connector;

	private final Executor threads;

	private final Executor readers;

	/**
	 * The running and queued tests, by their configuration keys. Identical requests, as
	 * after a double click, share one test. Otherwise, on a broker that ignores client
	 * identifiers, the second test would resume the broker session of the first, and
	 * neither test could end that session.
	 */
	private final Map<Map<String, String>, CompletableFuture<Void>> pending = new HashMap<>();

	private volatile boolean closed;

	/**
	 * Creates an instance, which starts no thread before the first test.
	 * @param settings builds a provided session's settings from its name and
	 * configuration keys
	 * @param connector the connector to use, or {@code null} to connect over the network
	 * @param readers starts the threads that call the application's beans
	 */
	public ConnectionTrials(BiFunction<String, Map<String, String>, EngineSettings> settings,
			List<MqttConnectionOptionsCustomizer> customizers, @Nullable BrokerConnector connector, Executor readers,
			SessionClock clock) {
		this.clock = clock;
		this.readers = readers;
		this.settings = settings;
		this.customizers = customizers;
		this.connector = connector;
		ClassLoader loader = Thread.currentThread().getContextClassLoader();
		this.threads = Threads.pool(MAX_RUNNING, Duration.ofSeconds(1),
				(task) -> Threads.detached("gobridge-mqtt-" + NAME, loader, task));
	}

	/**
	 * Begins a test. Throws if the configuration keys are invalid, too many tests are
	 * pending, or the application is shutting down.
	 */
	public CompletableFuture<Void> begin(Map<String, String> keys) {
		assertOpen();
		CompletableFuture<Void> result = new CompletableFuture<>();
		// Complete the result on a new thread, so that a callback that blocks does not
		// delay other tests.
		enqueue(keys, check(keys)).whenCompleteAsync(
				(none, failure) -> Futures.complete(result, null, (failure != null) ? Futures.unwrap(failure) : null),
				CallerThreads.SINGLE_USE);
		return result;
	}

	private EngineSettings check(Map<String, String> keys) {
		try {
			return this.settings.apply(NAME, keys);
		}
		catch (MqttConfigurationException ex) {
			throw refusal(SessionAdmission.cause(NAME, ex).summary());
		}
		catch (RuntimeException ex) {
			Cause cause = SessionAdmission.cause(NAME, ex);
			logger.warn("A connection test has failed: {}",
					LogText.escaped(LogText.sentences(cause.summary(), cause.text())));
			throw refusal(cause.forCustomer());
		}
	}

	private static IllegalArgumentException refusal(String reason) {
		return new IllegalArgumentException(LogText.escaped("The session would be refused: " + reason));
	}

	private synchronized CompletableFuture<Void> enqueue(Map<String, String> keys, EngineSettings checked) {
		return this.pending.computeIfAbsent(keys, (absent) -> {
			if (this.pending.size() >= MAX_PENDING) {
				throw new RejectedExecutionException("Too many connections are being tested. Try again later");
			}
			return CompletableFuture.runAsync(() -> run(keys, checked), this.threads);
		});
	}

	private void run(Map<String, String> keys, EngineSettings checked) {
		try (PahoBrokerConnector network = new PahoBrokerConnector(NAME, this.clock, checked.network(),
				checked.origin().trusted(this.customizers), this.readers)) {
			assertOpen();
			new ConnectionTrial(Objects.requireNonNullElse(this.connector, network), checked.session(),
					checked.needOfMqtt5())
				.run();
		}
		catch (SessionConnectException ex) {
			throw logAndReword(ex);
		}
		finally {
			synchronized (this) {
				this.pending.remove(keys);
			}
		}
	}

	/** Logs the whole text for operators, and returns the failure for the customer. */
	private static SessionConnectException logAndReword(SessionConnectException whole) {
		ConnectionFailure failure = ConnectionFailure.of(whole.reason());
		logger.atLevel((failure == ConnectionFailure.INTERNAL) ? Level.WARN : Level.INFO)
			.log("A connection test has failed: {}", LogText.escaped(String.valueOf(whole.getMessage())));
		String sentence = (failure == ConnectionFailure.IDENTIFIER_REFUSED)
				? "The broker refused the client identifier, to which this test adds a random suffix."
				: ConnectionFailure.describe(whole.reason());
		return new SessionConnectException(sentence, whole.reason(), whole.remedy());
	}

	private void assertOpen() {
		Assert.state(!this.closed, "The connection was not tested, since the application is shutting down");
	}

	/**
	 * Refuses further tests. Running tests continue, so that they can end their broker
	 * sessions.
	 */
	@Override
	public void close() {
		this.closed = true;
	}

}
