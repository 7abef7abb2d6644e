package io.gobridge.mqtt.publish;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.session.TestEpochs;
import org.jspecify.annotations.Nullable;

import org.springframework.messaging.converter.JacksonJsonMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * The messages of one session, with futures that end on the calling thread.
 */
final class PublishFixture {

	private final SteppedClock clock = new SteppedClock(Long.MAX_VALUE - Duration.ofSeconds(5).toNanos());

	final SteppedLoop time = new SteppedLoop(this.clock);

	final PacketIdentifiers identifiers = new PacketIdentifiers();

	final OutboundMessages messages;

	/** In front of them. */
	final RequestFlow requests;

	/** What is asked to be subscribed for replies, newest last. */
	final List<@Nullable String> wanted = new ArrayList<>();

	FakeConnection connection = new FakeConnection();

	private @Nullable ConnectionEpoch epoch;

	private long epochs;

	/** Where the futures of callers end. */
	Executor callers = Runnable::run;

	PublishFixture() {
		this(PublishSettings.DEFAULT);
	}

	PublishFixture(PublishSettings settings) {
		this(settings, new ReplyTopic(ReplyTopic.DEFAULT, "c", "0"));
	}

	PublishFixture(PublishSettings settings, ReplyTopic replyTopic) {
		this.messages = new OutboundMessages("s", settings, this.identifiers, this.time, this.clock, this::call);
		this.requests = new RequestFlow(this.messages, this.messages, settings, replyTopic, this.wanted::add,
				(reply, type) -> {
					if (type != String.class) {
						throw new IllegalStateException("not " + type.getTypeName());
					}
					return new String(reply.payload(), StandardCharsets.UTF_8);
				}, this.time, this.clock, this::call);
	}

	private void call(Runnable ending) {
		this.callers.execute(ending);
	}

	MqttTemplate template() {
		return new MqttTemplate(this.messages, this.requests, new JacksonJsonMessageConverter(),
				PublishObservations.NONE, DurablePublishing.none("s"));
	}

	PublishFixture connect(boolean sessionPresent, int receiveMaximum) {
		return connect(connAck(sessionPresent, receiveMaximum, 2, true, null));
	}

	PublishFixture connect(ConnAck ack) {
		this.connection = new FakeConnection();
		return connect(ack, this.connection);
	}

	PublishFixture connect(ConnAck ack, BrokerConnection over) {
		this.epoch = TestEpochs.of(++this.epochs, ack, over);
		this.requests.opened(this.epoch);
		return this;
	}

	/** A connection comes and goes before anybody looks at it. */
	void skipConnection() {
		this.epochs++;
	}

	/** The broker sends a DISCONNECT. */
	void disconnect(int reasonCode) {
		disconnect(Disconnection.Kind.SERVER_DISCONNECT, reasonCode);
	}

	void disconnect(Disconnection.Kind kind, int reasonCode) {
		this.epoch.endedBy(new Disconnection(kind, reasonCode, "disconnected", null));
		disconnect();
	}

	void disconnect() {
		ConnectionEpoch ended = this.epoch;
		assertThat(ended).isNotNull();
		ended.retire();
		this.messages.retired(ended);
		this.epoch = null;
	}

	static ConnAck connAck(boolean sessionPresent, int receiveMaximum, int maximumQos, boolean retainAvailable,
			@Nullable Long maximumPacketSize) {
		return new ConnAck(ProtocolVersion.MQTT_5, sessionPresent, receiveMaximum, maximumQos, retainAvailable,
				maximumPacketSize, 0, true, true, true, null, null, null, null, null);
	}

	static OutboundPublish message(String topic, int qos) {
		return new OutboundPublish(topic, topic.getBytes(StandardCharsets.UTF_8), qos, false, false, null, null, null,
				null, UserProperties.empty());
	}

	CompletableFuture<PublishResult> publish(String topic, int qos) {
		return this.messages.send(message(topic, qos), null, null, null);
	}

	List<CompletableFuture<PublishResult>> publish(String prefix, int qos, int count) {
		return IntStream.rangeClosed(1, count).mapToObj((i) -> publish(prefix + i, qos)).toList();
	}

	void pubAck(int packetId) {
		this.messages.answered(PublishAnswer.PUBACK, packetId, 0, null);
	}

	void refuse(int packetId, int reasonCode) {
		this.messages.answered(PublishAnswer.PUBACK, packetId, reasonCode, null);
	}

	void pubRec(int packetId) {
		this.messages.answered(PublishAnswer.PUBREC, packetId, 0, null);
	}

	void pubComp(int packetId) {
		this.messages.answered(PublishAnswer.PUBCOMP, packetId, 0, null);
	}

	long count(PublishOutcome outcome) {
		return this.messages.statistics().count(outcome);
	}

	static MqttPublishException failure(CompletableFuture<PublishResult> future) {
		assertThat(future).isDone();
		Throwable thrown = catchThrowable(future::join);
		assertThat(thrown).isInstanceOf(CompletionException.class);
		assertThat(thrown.getCause()).isInstanceOf(MqttPublishException.class);
		return (MqttPublishException) thrown.getCause();
	}

}
