package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRoute;

/** Measures requests a second between two clients of one kind, through Mosquitto. */
final class RequestTrack extends RateTrack {

	private static final String TOPIC = "quotes/7";

	private final Mosquitto broker;

	private final Input input;

	private final List<Contender.Connection> clients = new ArrayList<>();

	private final Function<byte[], CompletableFuture<byte[]>> requester;

	/** Takes the name of the peer, or the preset of the starter's responder. */
	RequestTrack(String client, Input input) throws Exception {
		super(client);
		this.input = input;
		this.broker = Mosquitto.start();
		try {
			Contender.Broker address = new Contender.Broker(this.broker.port(), 1, RateComparison.RECEIVE_MAXIMUM);
			this.requester = client.equals(Contenders.HIVEMQ) ? startPeer(address) : startStarter(address);
		}
		catch (Exception ex) {
			disconnect();
			throw ex;
		}
	}

	private Function<byte[], CompletableFuture<byte[]>> startStarter(Contender.Broker address) throws IOException {
		this.clients.add(BootContender.of("responder", Responder.class)
			.with("gobridge.mqtt.preset=" + id())
			.start(address, new Tally(0)));
		BootContender.Running application = BootContender.of("requester").start(address, new Tally(0));
		this.clients.add(application);
		MqttTemplate template = application.context().getBean(MqttTemplate.class);
		return (payload) -> template.request(TOPIC, payload, byte[].class);
	}

	private Function<byte[], CompletableFuture<byte[]>> startPeer(Contender.Broker address) {
		HandWrittenClient responder = new HandWrittenClient(address);
		this.clients
			.add(responder.subscribe(TOPIC, MqttQos.AT_LEAST_ONCE,
					(request) -> responder.publish(Mqtt5Publish.builder()
						.topic(request.getResponseTopic().orElseThrow())
						.qos(MqttQos.AT_LEAST_ONCE)
						.correlationData(request.getCorrelationData().orElseThrow())
						.payload(request.getPayloadAsBytes())
						.build()).thenRun(request::acknowledge)));
		Map<ByteBuffer, CompletableFuture<byte[]>> waiting = new ConcurrentHashMap<>();
		HandWrittenClient requester = new HandWrittenClient(address).subscribe("replies", MqttQos.AT_LEAST_ONCE,
				(reply) -> {
					reply.acknowledge();
					Objects.requireNonNull(waiting.remove(reply.getCorrelationData().orElseThrow()))
						.complete(reply.getPayloadAsBytes());
				});
		this.clients.add(requester);
		AtomicLong numbers = new AtomicLong();
		return (payload) -> {
			byte[] id = ByteBuffer.allocate(Long.BYTES).putLong(numbers.incrementAndGet()).array();
			CompletableFuture<byte[]> reply = new CompletableFuture<>();
			waiting.put(ByteBuffer.wrap(id), reply);
			requester.publish(Mqtt5Publish.builder()
				.topic(TOPIC)
				.qos(MqttQos.AT_LEAST_ONCE)
				.responseTopic("replies")
				.correlationData(id)
				.payload(payload)
				.build());
			return reply;
		};
	}

	@Override
	Map<Role, List<ProcessHandle>> processes() {
		return Map.of(Role.APPLICATION, List.of(ProcessHandle.current()), Role.MOSQUITTO,
				List.of(this.broker.handle()));
	}

	@Override
	void connect() throws Exception {
		Await.until("the responder of " + id(),
				() -> this.requester.apply(new byte[1])
					.thenApply((reply) -> true)
					.completeOnTimeout(false, 1, TimeUnit.SECONDS)
					.join());
	}

	@Override
	void transfer(int messages) throws Exception {
		byte[] payload = new byte[this.input.payloadSize()];
		Semaphore free = new Semaphore(this.input.ahead());
		for (int sent = 0; sent < messages; sent++) {
			await(free, 1);
			this.requester.apply(payload).thenAccept((reply) -> free.release((reply.length == payload.length) ? 1 : 0));
		}
		await(free, this.input.ahead());
	}

	private static void await(Semaphore free, int replies) throws InterruptedException, TimeoutException {
		if (!free.tryAcquire(replies, TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
			throw new TimeoutException("A request got no right reply");
		}
	}

	@Override
	void finish(int messages) {
	}

	@Override
	void disconnect() throws Exception {
		try (this.broker) {
			for (Contender.Connection client : this.clients) {
				client.stop();
			}
		}
	}

	static class Responder {

		@MqttRoute(TOPIC)
		byte[] answer(byte[] question) {
			return question;
		}

	}

}
