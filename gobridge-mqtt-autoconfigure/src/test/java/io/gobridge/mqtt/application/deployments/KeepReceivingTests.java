package io.gobridge.mqtt.application.deployments;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.session.SessionState;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests on a stock Mosquitto that a closing application keeps storing messages in its
 * inbox, for the next instance to handle.
 */
@EnabledIfMosquitto
@Timeout(180)
@Tag("slow")
@Tag("promise")
@ExtendWith(OutputCaptureExtension.class)
class KeepReceivingTests {

	/** The lifecycle phase in which Spring Boot shuts the web server down gracefully. */
	private static final int WEB_SERVER_PHASE = SmartLifecycle.DEFAULT_PHASE - 1024;

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient device = TestClient.connect(this.broker.port());

	private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

	private final Readings readings = new Readings();

	private final PhaseGate webServer = new PhaseGate(WEB_SERVER_PHASE);

	private final PhaseGate lastPhase = new PhaseGate(Integer.MIN_VALUE);

	private final AtomicInteger sent = new AtomicInteger();

	@TempDir
	private Path store;

	private SessionEngines engines;

	@AfterEach
	void stop() {
		this.readings.hold = false;
		this.readings.permits.release();
		this.webServer.open();
		this.lastPhase.open();
		this.contexts.forEach(ConfigurableApplicationContext::close);
		this.device.close();
		this.broker.close();
	}

	@Test
	@Tag("smoke")
	void receivesWhileHandlersAndWebServerDrain(CapturedOutput log) throws Exception {
		ConfigurableApplicationContext old = start();
		holdHandler();
		this.webServer.shut();
		this.lastPhase.shut();
		CompletableFuture<Void> closed = close(old);
		await().until(() -> !old.getBean("mqttSessionLifecycle", SmartLifecycle.class).isRunning());
		publish(30, 1);
		await().until(() -> router().backlog() == 31);
		this.readings.hold = false;
		this.readings.permits.release();
		await().until(this.webServer::isReached);
		int handled = this.readings.handled.size();
		publish(30, 1);
		await().until(() -> router().backlog() == 61 - handled);
		assertThat(this.readings.handled).hasSize(handled);
		assertThat(isLocked()).isTrue();

		this.webServer.open();
		await().until(this.lastPhase::isReached);
		assertThat(isLocked()).as("before any bean is destroyed").isFalse();
		assertThat(log).contains("stops with a backlog of " + (61 - handled) + " messages", "{readings=");
		this.lastPhase.open();
		closed.join();
		assertThatSuccessorCompletes();
	}

	@ParameterizedTest(name = "MQTT {0}, QoS {1}")
	@CsvSource({ "5, 1", "5, 2", "3.1.1, 1" })
	void closingUnderLoadDoublesNothing(String protocol, int qos) {
		String setting = "gobridge.mqtt.session.protocol=" + protocol;
		ConfigurableApplicationContext context = start(setting);
		AtomicBoolean publishing = new AtomicBoolean(true);
		CompletableFuture<Void> load = CompletableFuture.runAsync(() -> {
			while (publishing.get()) {
				// Throttles the publisher, so that a slow restart cannot overflow the
				// broker's queue of 1,000.
				await().until(() -> this.sent.get() - this.readings.handled.size() < 800 || !publishing.get());
				publish(50, qos);
			}
		}, (task) -> new Thread(task).start());
		for (int i = 0; i < 3; i++) {
			int live = this.sent.get() + 100;
			await().until(() -> this.readings.handled.size() > live);
			context.close();
			context = start(setting);
		}
		publishing.set(false);
		load.join();
		assertThatAllAreHandledOnce(qos);
	}

	@Test
	void storesQos0WhileItCloses() {
		ConfigurableApplicationContext old = start();
		this.webServer.shut();
		CompletableFuture<Void> closed = close(old);
		await().until(this.webServer::isReached);
		publish(200, 0);
		await().until(() -> router().backlog() == 200);
		this.webServer.open();
		closed.join();
		assertThatSuccessorCompletes();
	}

	@Test
	void beginsNoHandlerForLiveQos0() {
		ConfigurableApplicationContext old = start("gobridge.mqtt.inbox.min-qos=1");
		this.webServer.shut();
		close(old);
		await().until(this.webServer::isReached);
		publish(5, 0);
		publish(1, 1);
		await().until(() -> router().backlog() == 1);
		assertThat(this.readings.begun).hasValue(0);
	}

	@Test
	void reconnectsWhileItCloses() {
		try (TcpTap tap = TcpTap.to(this.broker.port())) {
			ConfigurableApplicationContext old = start("gobridge.mqtt.url=" + tap.url());
			this.webServer.shut();
			CompletableFuture<Void> closed = close(old);
			await().until(this.webServer::isReached);
			tap.cutAll();
			publish(30, 1);
			await().until(() -> router().backlog() >= 30);
			assertThat(this.readings.begun).hasValue(0);
			this.webServer.open();
			closed.join();
		}
	}

	/**
	 * If the next instance connected before the broker has read the acknowledgements, it
	 * would get those messages again.
	 */
	@Test
	void givesASlowBrokerFiveSecondsToReadTheAcknowledgements() {
		try (TcpTap tap = TcpTap.to(this.broker.port())) {
			ConfigurableApplicationContext old = start("gobridge.mqtt.url=" + tap.url());
			tap.hold(TcpTap.Direction.TO_BROKER);
			long begun = System.nanoTime();
			old.close();
			assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
		}
	}

	@Test
	void recordsAHandlerThatFinishesWhenItIsInterrupted(CapturedOutput log) {
		ConfigurableApplicationContext old = start("gobridge.mqtt.shutdown.drain-timeout=50ms");
		this.readings.finishesWhenInterrupted = true;
		holdHandler();
		publish(5, 1);
		old.close();
		assertThat(log).contains("Handlers still run after", "stay in the inbox");
		assertThat(this.readings.handled).containsExactly(1);
		assertThatSuccessorCompletes();
	}

	@Test
	void leavesTheMessageOfAnInterruptedHandlerInTheInbox() {
		ConfigurableApplicationContext old = start("gobridge.mqtt.shutdown.drain-timeout=50ms");
		holdHandler();
		publish(5, 1);
		old.close();
		assertThat(this.readings.handled).isEmpty();
		assertThatSuccessorCompletes();
	}

	@Test
	void sessionsOfOneDirectoryReceiveUntilTheSlowestIsDone() throws Exception {
		ConfigurableApplicationContext old = start("gobridge.mqtt.sessions.other.client-id=other",
				"gobridge.mqtt.sessions.other.url=" + this.broker.url(),
				"gobridge.mqtt.sessions.other.subscriptions[0].filter=other/#",
				// A long timeout, so that the stop does not interrupt the blocked handler
				// during the loop below.
				"gobridge.mqtt.shutdown.drain-timeout=3m");
		holdHandler();
		// Stops the sessions while a handler still runs, as happens when Spring's
		// shutdown phase for the handlers times out.
		CompletableFuture<Void> stopped = this.engines.stop();
		Router other = this.engines.get("other").router();
		for (int round = 1; round <= 20; round++) {
			this.device.publish("other/1", 1, "x");
			long expected = round;
			await().until(() -> other.backlog() == expected);
		}
		assertThat(stopped).isNotDone();
		this.readings.permits.release();
		stopped.join();
		old.close();
		assertThat(isLocked()).isFalse();
	}

	@Test
	void aStoppedOrPausedContextKeepsItsStores() throws Exception {
		ConfigurableApplicationContext context = start();
		context.stop();
		assertThat(isLocked()).isTrue();
		publish(5, 1);
		context.start();
		assertThatAllAreHandledOnce(1);
		context.pause();
		publish(5, 1);
		context.restart();
		assertThatAllAreHandledOnce(1);
	}

	private ConfigurableApplicationContext start(String... settings) {
		ConfigurableApplicationContext context = TestApplication.of(Application.class)
			.properties("gobridge.mqtt.preset=resilient", "gobridge.mqtt.client-id=meters",
					"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.store.path=" + this.store)
			.properties(settings)
			.beans((beans) -> {
				beans.registerBean(Readings.class, () -> this.readings);
				beans.registerBean("webServer", PhaseGate.class, () -> this.webServer);
				beans.registerBean("lastPhase", PhaseGate.class, () -> this.lastPhase);
			})
			.start()
			.context();
		this.contexts.add(context);
		this.engines = context.getBean(SessionEngines.class);
		await().until(() -> this.engines.states().allMatch(SessionState.ACTIVE::equals));
		return context;
	}

	private Router router() {
		return this.engines.get("default").router();
	}

	private void holdHandler() {
		this.readings.hold = true;
		publish(1, 1);
		await().until(() -> this.readings.begun.get() == 1);
	}

	private static CompletableFuture<Void> close(ConfigurableApplicationContext context) {
		return CompletableFuture.runAsync(context::close, (task) -> new Thread(task).start());
	}

	private void publish(int messages, int qos) {
		IntStream.range(0, messages)
			.mapToObj((i) -> this.device.publishAsync("readings/1", qos,
					Integer.toString(this.sent.incrementAndGet()).getBytes(StandardCharsets.UTF_8), (message) -> {
					}))
			.toList()
			.forEach(CompletableFuture::join);
	}

	private void assertThatSuccessorCompletes() {
		this.readings.hold = false;
		start();
		assertThatAllAreHandledOnce(1);
	}

	/**
	 * Publishes a final message and waits for it, since any duplicate would arrive before
	 * that message.
	 */
	private void assertThatAllAreHandledOnce(int qos) {
		publish(1, qos);
		await().until(() -> this.readings.handled.contains(this.sent.get()));
		assertThat(List.copyOf(this.readings.handled))
			.isEqualTo(IntStream.rangeClosed(1, this.sent.get()).boxed().toList());
	}

	private boolean isLocked() throws IOException {
		try (FileChannel lock = FileChannel.open(this.store.resolve("gobridge.lock"), StandardOpenOption.WRITE)) {
			return lock.tryLock() == null;
		}
		catch (OverlappingFileLockException ex) {
			return true;
		}
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(5));
	}

	@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
	static class Application {

	}

	static class Readings {

		final Queue<Integer> handled = new ConcurrentLinkedQueue<>();

		final AtomicInteger begun = new AtomicInteger();

		final Semaphore permits = new Semaphore(0);

		volatile boolean hold;

		volatile boolean finishesWhenInterrupted;

		@MqttRoute(id = "readings", topic = "readings/+", qos = 2)
		void handle(String number) throws InterruptedException {
			this.begun.incrementAndGet();
			try {
				if (this.hold) {
					this.permits.acquire();
				}
			}
			catch (InterruptedException ex) {
				if (!this.finishesWhenInterrupted) {
					throw ex;
				}
				// Works on for 200 ms, so that the test fails if the stop does not wait
				// for an interrupted handler.
				LockSupport.parkNanos(200_000_000);
			}
			this.handled.add(Integer.valueOf(number));
		}

	}

	/**
	 * A bean that blocks the context's shutdown in one lifecycle phase, from
	 * {@code shut()} until {@code open()}.
	 */
	static class PhaseGate implements SmartLifecycle {

		private final int phase;

		private volatile CompletableFuture<Void> opened = CompletableFuture.completedFuture(null);

		private volatile boolean running;

		PhaseGate(int phase) {
			this.phase = phase;
		}

		void shut() {
			this.opened = new CompletableFuture<>();
		}

		void open() {
			this.opened.complete(null);
		}

		boolean isReached() {
			return !this.running;
		}

		@Override
		public void start() {
			this.running = true;
		}

		@Override
		public void stop() {
			this.running = false;
			this.opened.join();
		}

		@Override
		public boolean isRunning() {
			return this.running;
		}

		@Override
		public int getPhase() {
			return this.phase;
		}

	}

}
