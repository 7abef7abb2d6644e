package io.gobridge.mqtt.application.requests;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.publish.MqttRequestException;
import io.gobridge.mqtt.publish.MqttRequestException.Kind;
import io.gobridge.mqtt.publish.RequestStatistics;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Which packets a request makes, and in which order.
 */
@Timeout(300)
@Tag("slow")
class RequestPacketsTests {

	private static final String REPLIES = "asker/replies/0";

	@TempDir
	private Path folder;

	private static Responder answering(Packets.Connack connack) {
		return Responder.connack(connack.build()).or(Responder.acknowledging()).or(Responder.standard());
	}

	/** Leaves SUBSCRIBE packets to the test. */
	private static Responder withoutSuback(Packets.Connack connack) {
		return (packet) -> (packet.type() == PacketType.SUBSCRIBE) ? Optional.of(new byte[0])
				: answering(connack).answer(packet);
	}

	private TestEngine start(ScriptedBroker broker) {
		return TestEngine.version(broker.url(), "asker", this.folder).build().active();
	}

	private static CompletableFuture<String> request(TestEngine installation, String topic) {
		return installation.engine().template().request(topic, "question", String.class);
	}

	/** Proves that nothing else was published before it. */
	private static void marker(TestEngine installation, ScriptedConnection connection) {
		installation.engine().template().publish("marker", null).join();
		assertThat(published(connection)).last().isEqualTo("marker");
	}

	private static List<String> published(ScriptedConnection connection) {
		return connection.packets(PacketType.PUBLISH).stream().map((packet) -> packet.publish().topic()).toList();
	}

	private static ReceivedPacket.Publish awaitPublish(ScriptedConnection connection, String topic) {
		return connection
			.awaitPacket("PUBLISH to " + topic,
					(packet) -> packet.type() == PacketType.PUBLISH && packet.publish().topic().equals(topic))
			.publish();
	}

	private static ReceivedPacket.Subscribe awaitSubscribe(ScriptedConnection connection) {
		return connection.awaitPacket("SUBSCRIBE", (packet) -> packet.type() == PacketType.SUBSCRIBE).subscribe();
	}

	private static void reply(ScriptedConnection connection, ReceivedPacket.Publish request, int packetId,
			String payload) {
		String topic = request.properties().text(Property.RESPONSE_TOPIC).orElseThrow();
		connection.send(Packets.publish(topic)
			.qos(1, packetId)
			.with(Property.CORRELATION_DATA, request.properties().all(Property.CORRELATION_DATA).get(0))
			.payload(payload)
			.build());
	}

	private static MqttRequestException failure(CompletableFuture<?> future) {
		Throwable thrown = catchThrowable(future::join);
		assertThat(thrown).isInstanceOf(CompletionException.class);
		assertThat(thrown.getCause()).isInstanceOf(MqttRequestException.class);
		return (MqttRequestException) thrown.getCause();
	}

	@Test
	void theTopicIsThatOfTheBrokerWhereItHandsOneOut() {
		try (ScriptedBroker broker = ScriptedBroker.run()
			.respondWith(answering(Packets.connack().with(Property.RESPONSE_INFORMATION, "given/7")));
				TestEngine asker = start(broker)) {
			ScriptedConnection connection = broker.accept();
			assertThat(connection.packets(PacketType.CONNECT)
				.get(0)
				.connect()
				.properties()
				.number(Property.REQUEST_RESPONSE_INFORMATION)).hasValue(1L);
			marker(asker, connection);
			assertThat(connection.packets(PacketType.SUBSCRIBE)).as("nobody has asked").isEmpty();
			CompletableFuture<String> future = request(asker, "a");
			ReceivedPacket.Publish request = awaitPublish(connection, "a");
			assertThat(awaitSubscribe(connection).filters()).containsExactly("given/7");
			assertThat(request.properties().text(Property.RESPONSE_TOPIC)).hasValue("given/7");
			asker.awaitLedger("given/7");
			reply(connection, request, 7, "answer");
			assertThat(future.join()).isEqualTo("answer");
			connection.awaitPacket("PUBACK", (packet) -> packet.type() == PacketType.PUBACK);
		}
	}

	@Test
	void noRequestIsSentBeforeTheSuback() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(withoutSuback(Packets.connack()));
				TestEngine asker = start(broker)) {
			ScriptedConnection connection = broker.accept();
			CompletableFuture<String> future = request(asker, "a");
			ReceivedPacket.Subscribe subscribe = awaitSubscribe(connection);
			assertThat(subscribe.filters()).containsExactly(REPLIES);
			marker(asker, connection);
			assertThat(published(connection)).containsExactly("marker");
			connection.send(Packets.suback(subscribe.packetId(), 1));
			reply(connection, awaitPublish(connection, "a"), 7, "answer");
			assertThat(future.join()).isEqualTo("answer");
		}
	}

	@Test
	void afterALostSessionTheNextRequestWaitsForTheSubackAndOpenOnesFail() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Packets.connack()));
				TestEngine asker = start(broker)) {
			ScriptedConnection first = broker.accept();
			CompletableFuture<String> open = request(asker, "a");
			awaitPublish(first, "a");
			broker.respondWith(withoutSuback(Packets.connack()));
			first.close();
			ScriptedConnection second = broker.accept();
			assertThat(failure(open).getKind()).isEqualTo(Kind.SESSION_LOST);
			assertThat(failure(open).isOutcomeUnknown()).isTrue();
			CompletableFuture<String> next = request(asker, "b");
			ReceivedPacket.Subscribe subscribe = awaitSubscribe(second);
			assertThat(subscribe.filters()).containsExactly(REPLIES);
			marker(asker, second);
			assertThat(published(second)).containsExactly("marker");
			second.send(Packets.suback(subscribe.packetId(), 1));
			reply(second, awaitPublish(second, "b"), 7, "answer");
			assertThat(next.join()).isEqualTo("answer");
		}
	}

	@Test
	void inAResumedSessionOpenRequestsWaitAndNewOnesDoNot() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Packets.connack()));
				TestEngine asker = start(broker)) {
			ScriptedConnection first = broker.accept();
			CompletableFuture<String> open = request(asker, "a");
			ReceivedPacket.Publish request = awaitPublish(first, "a");
			broker.respondWith(withoutSuback(Packets.connack().sessionPresent()));
			first.close();
			ScriptedConnection second = broker.accept();
			CompletableFuture<String> next = request(asker, "b");
			ReceivedPacket.Publish another = awaitPublish(second, "b");
			reply(second, another, 8, "answer to b");
			reply(second, request, 7, "answer to a");
			assertThat(next.join()).isEqualTo("answer to b");
			assertThat(open.join()).isEqualTo("answer to a");
		}
	}

	@Test
	void aRefusedSubscriptionFailsTheRequestAndIsTriedAgainWithTheNextOne() {
		AtomicInteger code = new AtomicInteger(0x87);
		Responder responder = (packet) -> (packet.type() == PacketType.SUBSCRIBE)
				? Optional.of(Packets.suback(packet.subscribe().packetId(), code.get()))
				: answering(Packets.connack()).answer(packet);
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(responder); TestEngine asker = start(broker)) {
			ScriptedConnection connection = broker.accept();
			for (int i = 1; i <= 2; i++) {
				MqttRequestException failure = failure(request(asker, "a"));
				assertThat(failure.getKind()).isEqualTo(Kind.NOT_SUBSCRIBED);
				assertThat(failure.getReasonCode()).isEqualTo(0x87);
				asker.awaitLedger();
				marker(asker, connection);
				assertThat(published(connection)).containsOnly("marker");
				assertThat(connection.packets(PacketType.SUBSCRIBE)).hasSize(i);
			}
			code.set(1);
			CompletableFuture<String> future = request(asker, "b");
			reply(connection, awaitPublish(connection, "b"), 7, "answer");
			assertThat(future.join()).isEqualTo("answer");
		}
	}

	@Test
	void foreignAndLateRepliesAreAcknowledgedAndNothingFollowsFromThem() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Packets.connack()));
				TestEngine asker = start(broker)) {
			ScriptedConnection connection = broker.accept();
			CompletableFuture<String> future = request(asker, "a");
			ReceivedPacket.Publish request = awaitPublish(connection, "a");
			connection.send(Packets.publish(REPLIES)
				.qos(1, 1)
				.with(Property.CORRELATION_DATA, "guess".getBytes(StandardCharsets.UTF_8))
				.build());
			connection.send(Packets.publish(REPLIES).qos(2, 2).build());
			reply(connection, request, 3, "answer");
			reply(connection, request, 4, "again");
			assertThat(future.join()).isEqualTo("answer");
			await().untilAsserted(() -> {
				assertThat(connection.packets(PacketType.PUBACK))
					.extracting((packet) -> packet.acknowledgement().packetId())
					.containsExactly(1, 3, 4);
				assertThat(connection.packets(PacketType.PUBREC)).hasSize(1);
			});
			RequestStatistics statistics = asker.engine().template().requestStatistics();
			assertThat(statistics.count(RequestStatistics.Reply.FOREIGN)).isEqualTo(2);
			assertThat(statistics.count(RequestStatistics.Reply.LATE)).isOne();
			assertThat(asker.engine().router().statistics().count(Event.LATE)).isZero();
			assertThat(asker.engine().router().statistics().count(Event.UNMATCHED_DROPPED)).isZero();
			assertThat(asker.engine().router().snapshot().pending()).isZero();
			marker(asker, connection);
			assertThat(connection.packets(PacketType.UNSUBSCRIBE)).isEmpty();
		}
	}

	@Test
	void aRouteWhoseFilterMatchesTheTopicGetsTheReplyAsWell() {
		List<String> seen = new CopyOnWriteArrayList<>();
		MqttRouteDefinition all = MqttRouteDefinition.builder("all")
			.topic("asker/#")
			.handler((delivery) -> seen.add(new String(delivery.payload(), StandardCharsets.UTF_8)))
			.build();
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Packets.connack()));
				TestEngine asker = TestEngine.version(broker.url(), "asker", this.folder)
					.routes(all)
					.build()
					.active()) {
			ScriptedConnection connection = broker.accept();
			long ofRoute = awaitSubscribe(connection).properties()
				.number(Property.SUBSCRIPTION_IDENTIFIER)
				.orElseThrow();
			CompletableFuture<String> future = request(asker, "a");
			ReceivedPacket.Publish request = awaitPublish(connection, "a");
			long ofReplies = connection.packets(PacketType.SUBSCRIBE)
				.get(1)
				.subscribe()
				.properties()
				.number(Property.SUBSCRIPTION_IDENTIFIER)
				.orElseThrow();
			connection.send(Packets.publish(REPLIES)
				.qos(1, 1)
				.with(Property.CORRELATION_DATA, request.properties().all(Property.CORRELATION_DATA).get(0))
				.with(Property.SUBSCRIPTION_IDENTIFIER, (int) ofReplies)
				.with(Property.SUBSCRIPTION_IDENTIFIER, (int) ofRoute)
				.payload("answer")
				.build());
			assertThat(future.join()).isEqualTo("answer");
			await().untilAsserted(() -> assertThat(connection.packets(PacketType.PUBACK)).hasSize(1));
			assertThat(seen).containsExactly("answer");
			assertThat(asker.engine().template().requestStatistics().count(RequestStatistics.Reply.LATE)).isZero();
		}
	}

	@Test
	void whatAnEarlierProcessHasLeftIsUnsubscribedAndItsRepliesAreNoDeadLetters() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Packets.connack()))) {
			TestEngine first = start(broker);
			ScriptedConnection connection = broker.accept();
			request(first, "a");
			ReceivedPacket.Publish request = awaitPublish(connection, "a");
			first.close();
			connection.close();
			broker.respondWith(answering(Packets.connack().sessionPresent()));
			try (TestEngine second = start(broker)) {
				ScriptedConnection next = broker.accept();
				reply(next, request, 1, "too late");
				next.awaitPacket("PUBACK", (packet) -> packet.type() == PacketType.PUBACK);
				assertThat(next.awaitPacket("UNSUBSCRIBE", (packet) -> packet.type() == PacketType.UNSUBSCRIBE)
					.unsubscribe()
					.filters()).containsExactly(REPLIES);
				second.awaitLedger();
				assertThat(second.engine().router().statistics().count(Event.LATE)).isOne();
				assertThat(second.engine().router().displacedSettled()).isZero();
				assertThat(broker.connections()).as("no reconnect").hasSize(2);
			}
		}
	}

	@Test
	void aStopEndsOpenRequests() {
		try (ScriptedBroker broker = ScriptedBroker.run().respondWith(answering(Packets.connack()))) {
			TestEngine asker = start(broker);
			CompletableFuture<String> open = request(asker, "a");
			awaitPublish(broker.accept(), "a");
			asker.close();
			assertThat(failure(open).getKind()).isEqualTo(Kind.STOPPED);
		}
	}

}
