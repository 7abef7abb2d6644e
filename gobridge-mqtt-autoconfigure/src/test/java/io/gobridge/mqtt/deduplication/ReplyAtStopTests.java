package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.messaging.handler.annotation.SendTo;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a stopping session waits until an unconfirmed reply is stored, if the
 * request's handler will not run again. The dead-letter store fails its first write, so
 * that a stop that does not wait cannot pass by luck.
 */
@EnabledIfMosquitto
@Tag("slow")
class ReplyAtStopTests {

	private final DataSource database = DatabaseKind.H2.createEmpty();

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final TestClient peer = TestClient.connect(this.broker.port());

	private final TcpTap tap = TcpTap.to(this.broker.port());

	private final FailingStore deadLetters = new FailingStore();

	private final Responder responder = new Responder();

	@TempDir
	Path directory;

	@AfterEach
	void close() {
		this.responder.proceed.complete(null);
		this.tap.close();
		this.peer.close();
		this.broker.close();
	}

	@ParameterizedTest
	@CsvSource({ "false,true", "false,false", "true,true", "true,false" })
	void keepsAReplyThatTheBrokerDoesNotAcknowledge(boolean inbox, boolean connectionBreaks) {
		ApplicationContextRunner application = application(inbox);
		application.run((context) -> {
			MqttSession session = request(context, "deduplicated", 1);
			leaveReplyUnanswered();
			CompletableFuture<Void> stopped = session.stop();
			if (connectionBreaks) {
				await().until(() -> stopped.isDone() || isStopping(session));
				this.tap.refuse();
				this.tap.cutAll();
			}
			stopped.join();
		});
		assertReplyIsKept(application, inbox);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void keepsTheReplyOfAHandlerThatCommitsAfterItsInterrupt(boolean inbox) {
		ApplicationContextRunner application = application(inbox);
		application.run((context) -> request(context, "late", 1));
		assertReplyIsKept(application, inbox);
	}

	@Test
	void keepsTheReplyToARequestThatItsHandlerHasAcknowledged() {
		application(false).run((context) -> {
			request(context, "manual", 1);
			leaveReplyUnanswered();
		});
		assertThat(this.deadLetters.topics).containsExactly("out");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void keepsTheReplyOnlyIfItsRequestIsAcknowledgedAfterTheHandlerHasReturned(boolean acknowledged) {
		application(false).run((context) -> {
			request(context, "later", 1);
			leaveReplyUnanswered();
			if (acknowledged) {
				this.responder.acknowledgment.join().acknowledge().join();
			}
		});
		assertThat(this.deadLetters.topics).isEqualTo(acknowledged ? List.of("out") : List.of());
	}

	@Test
	void keepsTheReplyOfARetryIfAnEarlierAttemptAcknowledges() {
		ApplicationContextRunner application = application(true)
			.withPropertyValues("gobridge.mqtt.route.isolate-failures=true");
		application.run((context) -> {
			request(context, "retried", 1);
			leaveReplyUnanswered();
			this.responder.acknowledgment.join().acknowledge().join();
		});
		assertReplyIsKept(application, true);
	}

	@Test
	void waitsForTheDeadLetterOfAReplyToQos0() {
		this.deadLetters.failures.set(0);
		this.deadLetters.answer = new CompletableFuture<>();
		application(false).run((context) -> {
			MqttSession session = request(context, "plain", 0);
			this.tap.refuse();
			this.tap.cutAll();
			await().until(() -> session.state() == SessionState.RECONNECTING);
			this.responder.proceed.complete(null);
			await().until(() -> context.getBean(MqttTemplate.class).statistics().waiting() == 1);
			CompletableFuture<Void> stopped = session.stop();
			await().until(() -> !this.deadLetters.topics.isEmpty());
			// Wait for a task on the session's thread, so that the steps that the stop
			// has already queued there have run.
			session.reconcile().exceptionally((failure) -> null).join();
			assertThat(session.state()).isNotEqualTo(SessionState.STOPPED);
			this.deadLetters.answer.complete(null);
			stopped.join();
		});
		assertThat(this.deadLetters.topics).containsExactly("out");
	}

	@Test
	void keepsAReplyAfterARestartOfTheSession() {
		this.deadLetters.failures.set(Integer.MAX_VALUE);
		application(true).run((context) -> {
			MqttSession session = context.getBean(MqttSession.class);
			awaitActive(session);
			session.stop().thenCompose((stopped) -> session.start()).join();
			request(context, "deduplicated", 1);
			leaveReplyUnanswered();
			session.stop().join();
			this.deadLetters.failures.set(0);
			this.tap.resume();
			session.start().join();
			await().untilAsserted(() -> assertThat(this.deadLetters.topics).containsExactly("out"));
		});
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void endsAndReportsTheLossIfTheStoreKeepsFailing(CapturedOutput log) {
		this.deadLetters.failures.set(Integer.MAX_VALUE);
		application(false).run((context) -> {
			request(context, "deduplicated", 1);
			leaveReplyUnanswered();
		});
		await().untilAsserted(() -> assertThat(log).contains("The session stops after waiting", "its reply is lost")
			.doesNotContain("did not stop within"));
	}

	@Test
	void leavesAReplyThatItsHandlerWillRepeat() {
		application(false).run((context) -> {
			request(context, "plain", 1);
			leaveReplyUnanswered();
		});
		assertThat(this.deadLetters.failures).as("no write").hasValue(1);
	}

	private ApplicationContextRunner application(boolean inbox) {
		// A short drain timeout, since each stop uses all of it.
		return TestApplication.runner()
			.withPropertyValues("spring.application.name=responder", "gobridge.mqtt.url=" + this.tap.url(),
					"gobridge.mqtt.client-id=responder", "gobridge.mqtt.store.path=" + this.directory,
					"gobridge.mqtt.inbox.enabled=" + inbox, "gobridge.mqtt.shutdown.drain-timeout=200ms")
			.withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(this.database))
			.withBean(DeadLetterStore.class, () -> this.deadLetters)
			.withBean(Responder.class, () -> this.responder);
	}

	private MqttSession request(ApplicationContext context, String topic, int qos) {
		MqttSession session = context.getBean(MqttSession.class);
		awaitActive(session);
		this.peer.publish(topic, qos, "request");
		await().until(this.responder.called::isDone);
		return session;
	}

	private static boolean isStopping(MqttSession session) {
		return ((ManagedSession) session).isStopping();
	}

	private void leaveReplyUnanswered() {
		this.tap.drop(TcpTap.Direction.TO_CLIENT);
		this.responder.proceed.complete(null);
		await().until(() -> new String(this.tap.bytes(TcpTap.Direction.TO_BROKER), StandardCharsets.ISO_8859_1)
			.contains("the reply"));
	}

	private void assertReplyIsKept(ApplicationContextRunner application, boolean inbox) {
		if (inbox) {
			this.deadLetters.failures.set(0);
			this.tap.resume();
			this.tap.welcome();
			application.run((context) -> await().until(() -> !this.deadLetters.topics.isEmpty()));
		}
		assertThat(this.deadLetters.topics).containsExactly("out");
	}

	static class Responder {

		final CompletableFuture<Void> called = new CompletableFuture<>();

		final CompletableFuture<Void> proceed = new CompletableFuture<>();

		final CompletableFuture<Acknowledgment> acknowledgment = new CompletableFuture<>();

		@MqttRoute(id = "deduplicated", topic = "deduplicated", deduplicateBy = "payload")
		@SendTo("out")
		String deduplicated(String request) {
			return reply();
		}

		@MqttRoute(id = "late", topic = "late", deduplicateBy = "payload")
		@SendTo("out")
		String late(String request) {
			this.called.complete(null);
			try {
				new CountDownLatch(1).await();
			}
			catch (InterruptedException ex) {
				// Ignore the interrupt, like a JDBC driver that finishes its statement.
			}
			return "the reply";
		}

		@MqttRoute(id = "manual", topic = "manual", ackMode = AckMode.MANUAL)
		@SendTo("out")
		String manual(String request, Acknowledgment acknowledgment) {
			acknowledgment.acknowledge();
			return reply();
		}

		@MqttRoute(id = "later", topic = "later", ackMode = AckMode.MANUAL)
		@SendTo("out")
		String later(String request, Acknowledgment acknowledgment) {
			this.acknowledgment.complete(acknowledgment);
			return reply();
		}

		@MqttRoute(id = "retried", topic = "retried", ackMode = AckMode.MANUAL)
		@SendTo("out")
		String retried(String request, Acknowledgment acknowledgment) {
			if (this.acknowledgment.complete(acknowledgment)) {
				throw new IllegalStateException("The first attempt fails");
			}
			return reply();
		}

		@MqttRoute(id = "plain", topic = "plain")
		@SendTo("out")
		String plain(String request) {
			return reply();
		}

		private String reply() {
			this.called.complete(null);
			this.proceed.join();
			return "the reply";
		}

	}

	static class FailingStore implements DeadLetterStore {

		final AtomicInteger failures = new AtomicInteger(1);

		final List<String> topics = new CopyOnWriteArrayList<>();

		volatile CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);

		@Override
		public CompletableFuture<Void> write(DeadLetter deadLetter) {
			if (this.failures.getAndDecrement() > 0) {
				return CompletableFuture.failedFuture(new IllegalStateException("The store is busy"));
			}
			this.topics.add(deadLetter.metadata().topic());
			return this.answer;
		}

		@Override
		public List<DeadLetterMetadata> list(String after, int limit) {
			return List.of();
		}

		@Override
		public Optional<DeadLetter> find(String id) {
			return Optional.empty();
		}

		@Override
		public boolean delete(String id) {
			return false;
		}

		@Override
		public long count() {
			return this.topics.size();
		}

	}

}
