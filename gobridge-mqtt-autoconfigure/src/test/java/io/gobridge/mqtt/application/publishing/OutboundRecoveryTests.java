package io.gobridge.mqtt.application.publishing;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Durable publishing to a broker that discards or refuses messages.
 */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class OutboundRecoveryTests {

	private static final int DISCARD = -1;

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run();

	private final List<Integer> accepted = new CopyOnWriteArrayList<>();

	private final AtomicInteger tokens = new AtomicInteger();

	/**
	 * The number of the token that a connection uses. A thread-local works because the
	 * scripted broker has a thread for each connection.
	 */
	private final ThreadLocal<Integer> connectionToken = ThreadLocal.withInitial(this.tokens::get);

	@TempDir
	private Path store;

	@ParameterizedTest
	@ValueSource(ints = { DISCARD, 0x97 })
	void stalledBrokerIsNotBlamedOnTheStore(int answer) {
		runner((publish) -> answer).withPropertyValues("gobridge.mqtt.publish.ack-timeout=1s").run((context) -> {
			publish(context, "out", 1);
			MqttSession session = context.getBean(MqttSession.class);
			assertThat(await().until(() -> session.snapshot().degradations(), (found) -> !found.isEmpty()))
				.extracting(Degradation::reason)
				.containsExactly(Degradation.Reason.PUBLISH_STALLED);
		});
	}

	@Test
	void discardedMessagesAreResentOnANewConnection(CapturedOutput output) {
		runner((publish) -> (this.broker.connections().size() == 1 && this.accepted.size() >= 100) ? DISCARD : 0)
			.withPropertyValues("gobridge.mqtt.publish.ack-timeout=1s")
			.run((context) -> {
				publish(context, "out", 120);
				await().until(() -> this.accepted.size() >= 120);
				assertThat(this.accepted.stream().distinct()).hasSize(120).isSorted();
				assertThat(output).contains("is degraded", "gobridge.mqtt.publish.rate-limit");
				await().until(() -> context.getBean(MqttSession.class).snapshot().state() == SessionState.ACTIVE);
			});
	}

	@Test
	void orderIsKeptAfterAQuotaRefusal(CapturedOutput output) {
		Map<Integer, Integer> attempts = new ConcurrentHashMap<>();
		runner((publish) -> {
			int attempt = attempts.merge(number(publish), 1, Integer::sum);
			boolean firstRound = attempts.get(0) == 1;
			return (firstRound || number(publish) == 5 && attempts.putIfAbsent(-1, attempt) == null) ? 0x97 : 0;
		}).run((context) -> {
			publish(context, "out", 50).forEach((publish) -> publish.published().join());
			assertThat(this.accepted).hasSize(50).isSorted();
			assertThat(output).contains("is degraded", "gobridge.mqtt.publish.rate-limit");
		});
	}

	@Test
	void expiredTokenIsRenewedEachTime() {
		AtomicInteger expired = new AtomicInteger();
		withProvider(runner((publish) -> (this.connectionToken.get() <= expired.get()) ? 0x87 : 0)).run((context) -> {
			for (int token = 1; token <= 2; token++) {
				expired.set(token);
				this.accepted.clear();
				publish(context, "out", 50).forEach((publish) -> publish.published().join());
				assertThat(this.accepted).hasSize(50).isSorted();
				assertThat(this.tokens).hasValue(token + 1);
			}
			assertThat(deadLetters(context)).isZero();
		});
	}

	@Test
	void forbiddenTopicsCostOneReconnectAndDoNotHideAnExpiredToken() {
		AtomicInteger expired = new AtomicInteger();
		withProvider(runner((publish) -> (!publish.topic().equals("out") || this.connectionToken.get() <= expired.get())
				? 0x87 : 0))
			.run((context) -> {
				publish(context, "out", 1).get(0).published().join();
				for (int i = 0; i < 5; i++) {
					assertThat(publish(context, "forbidden/" + i, 1).get(0).published())
						.failsWithin(Duration.ofMinutes(1));
				}
				assertThat(this.tokens).hasValue(2);
				expired.set(2);
				publish(context, "out", 1).get(0).published().join();
				assertThat(deadLetters(context)).isEqualTo(5);
			});
	}

	@Test
	void withFixedCredentialsRefusalsAreLoggedAndCountedDeadLetters(CapturedOutput output) {
		runner((publish) -> 0x87).withPropertyValues("gobridge.mqtt.username=app").run((context) -> {
			publish(context, "out", 50)
				.forEach((publish) -> assertThat(publish.published()).failsWithin(Duration.ofMinutes(1)));
			assertThat(deadLetters(context)).isEqualTo(50);
			assertThat(output).contains("durable message dead-lettered", "0x87");
			assertThat(this.broker.connections()).hasSize(1);
		});
	}

	@Test
	void reconnectDoesNotWaitForAHandlerThatWaitsForThePublish() {
		withProvider(runner((publish) -> (this.connectionToken.get() == 1) ? 0x87 : 0))
			.withPropertyValues("gobridge.mqtt.shutdown.drain-timeout=10m")
			.run((context) -> {
				CompletableFuture<PublishResult> result = new CompletableFuture<>();
				context.getBean(MqttRouteRegistry.class)
					.register(MqttRouteDefinition.builder("forward")
						.topic("in")
						.handler((delivery) -> result.complete(publish(context, "out", 1).get(0).published().join()))
						.build());
				ScriptedConnection connection = this.broker.accept();
				connection.awaitPacket("SUBSCRIBE", (packet) -> packet.type() == PacketType.SUBSCRIBE);
				connection.send(Packets.publish("in").qos(1, 1).build());
				assertThat(result).succeedsWithin(Duration.ofSeconds(30));
				assertThat(this.accepted).containsExactly(0);
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "rate-limit=-1", "ack-timeout=-1s", "buffer-memory=0" })
	void invalidLimitIsNamed(String setting) {
		runner((publish) -> 0).withPropertyValues("gobridge.mqtt.publish." + setting)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("publish." + setting.split("=")[0]));
	}

	private ApplicationContextRunner runner(ToIntFunction<ReceivedPacket.Publish> reasonCode) {
		this.broker.respondWith(Responder.standard().or((packet) -> {
			int code = (packet.type() == PacketType.PUBLISH) ? reasonCode.applyAsInt(packet.publish()) : DISCARD;
			if (code == 0) {
				this.accepted.add(number(packet.publish()));
			}
			return (code == DISCARD) ? Optional.empty() : Optional
				.of(Packets.acknowledgement(PacketType.PUBACK, packet.publish().packetId(), code).build());
		}));
		return TestApplication.runner()
			.withPropertyValues("spring.application.name=app", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.publish.outbox.store=embedded");
	}

	private ApplicationContextRunner withProvider(ApplicationContextRunner runner) {
		return runner.withBean(MqttCredentialsProvider.class,
				() -> () -> new MqttCredentials("app", "token" + this.tokens.incrementAndGet()));
	}

	private static int number(ReceivedPacket.Publish publish) {
		return Integer.parseInt(new String(publish.payload(), StandardCharsets.UTF_8));
	}

	private static List<DurablePublish> publish(ApplicationContext context, String topic, int count) {
		MqttTemplate mqtt = context.getBean(MqttTemplate.class);
		return IntStream.range(0, count).mapToObj((i) -> mqtt.publishDurably(topic, Integer.toString(i))).toList();
	}

	private static long deadLetters(ApplicationContext context) {
		return context.getBean(SessionEngines.class)
			.all()
			.iterator()
			.next()
			.router()
			.statistics()
			.deadLetterCount(RouterStatistics.NO_ROUTE, RouterStatistics.DeadLetterOutcome.WRITTEN);
	}

}
