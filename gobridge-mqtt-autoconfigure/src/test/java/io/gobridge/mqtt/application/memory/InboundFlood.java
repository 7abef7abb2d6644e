package io.gobridge.mqtt.application.memory;

import java.io.BufferedReader;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionState;
import org.awaitility.Awaitility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The child process of {@link InboundMemoryTests}. Runs the scenarios named on its
 * standard input.
 */
final class InboundFlood implements AutoCloseable {

	private static final int MESSAGES = 700;

	private static final byte[] LARGE = new byte[255 << 10];

	private static final String TEXT = "x".repeat(60_000);

	private final ScriptedBroker broker = ScriptedBroker.run();

	private final CompletableFuture<Void> gate = new CompletableFuture<>();

	private final AtomicInteger handled = new AtomicInteger();

	private final AtomicInteger stored = new AtomicInteger();

	private final Semaphore probes = new Semaphore(0);

	private final TestEngine.Version version;

	private final Path folder;

	private TestEngine app;

	private ScriptedConnection peer;

	private InboundFlood(Path folder) {
		this.folder = folder;
		this.version = TestEngine.version(this.broker.url(), "app", folder);
	}

	public static void main(String[] args) throws IOException {
		PrintStream results = System.out;
		System.setOut(System.err);
		Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
		Awaitility.setDefaultPollInterval(Duration.ofMillis(5));
		BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String line = input.readLine(); line != null; line = input.readLine()) {
			String[] words = line.split(" ", 2);
			String result = "passed";
			try (InboundFlood flood = new InboundFlood(Path.of(words[1]))) {
				CompletableFuture.runAsync(() -> flood.run(Scenario.valueOf(words[0]))).get(3, TimeUnit.MINUTES);
			}
			catch (Exception ex) {
				result = ex.toString().replace('\n', ' ');
			}
			results.println(result);
		}
	}

	private void run(Scenario scenario) {
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder("r").topic("in/#").qos(2);
		switch (scenario) {
			case LANE -> shed(route.handler(this::handle), 1100, InboundFlood::large);
			case MANY_LANES -> shed(route.concurrency(32).handler(this::handle), 20_000,
					(i) -> Packets.publish("in/" + i).payload(new byte[8000]));
			case PROPERTIES -> shed(route.concurrency(2).handler(this::handle), 1500,
					(i) -> Packets.publish("in/" + i).userProperty("a", TEXT).userProperty("b", TEXT));
			case FUTURES ->
				shed(route.asyncHandler((delivery, acknowledgment) -> this.gate.thenRun(this.handled::incrementAndGet)),
						MESSAGES, InboundFlood::large);
			case BATCH -> shed(route.batchSize(1000).asyncHandler(new BatchHandler()), MESSAGES, InboundFlood::large);
			case PAUSED_ROUTE -> paused(route.handler(this::handle));
			case UNMATCHED_TOPICS -> unmatched(route.handler(this::handle));
			case WIDE_WINDOW -> wideWindow(route.handler(this::handle));
			case UNRELEASED_QOS_2 -> unreleased(route.handler(this::handle));
			case EPHEMERAL -> ephemeral(route.handler(this::handle));
			case DEAD_LETTERS -> deadLetters(route.handler(this::handle));
			case RECONNECTS -> reconnects(route.handler(this::handle));
			case WEBSOCKET_FRAME -> webSocketFrame(route.handler(this::handle));
			default -> throw new IllegalArgumentException(scenario.name());
		}
	}

	private void shed(MqttRouteDefinitionBuilder route, int count, IntFunction<Packets.Publish> message) {
		start(route);
		send(1, count, message);
		long dropped = statistics().shedCount(RouterStatistics.Shed.LANE_FULL);
		assertThat(dropped).isPositive();
		this.gate.complete(null);
		await().until(() -> this.handled.get() + dropped == count && this.app.engine().router().isIdle());
		send(1, 10, message);
		await().until(() -> this.handled.get() + dropped == count + 10);
	}

	private void paused(MqttRouteDefinitionBuilder route) {
		this.version.receiveMaximum(1000).grace(Duration.ofHours(1));
		start(route);
		this.app.registry().pause("r").join();
		send(1, MESSAGES, InboundFlood::large);
		this.gate.complete(null);
		this.app.registry().resume("r").join();
		await()
			.until(() -> this.handled.get() + statistics().shedCount(RouterStatistics.Shed.PENDING_FULL) == MESSAGES);
	}

	private void unmatched(MqttRouteDefinitionBuilder route) {
		this.version.grace(Duration.ofMillis(1));
		start(route);
		// The euro sign is beyond Latin-1, which doubles the heap that each topic's
		// string takes.
		send(1, 1500, (i) -> Packets.publish("other/\u20ac" + i + TEXT));
		await().until(() -> statistics().count(RouterStatistics.Event.UNMATCHED_DROPPED) == 1500);
	}

	private void wideWindow(MqttRouteDefinitionBuilder route) {
		this.version.receiveMaximum(1000);
		start(route);
		CompletableFuture<String> answer = this.app.engine().template().request("question", "?", String.class);
		ReceivedPacket.Publish request = this.peer
			.awaitPacket("request", (packet) -> packet.type() == PacketType.PUBLISH)
			.publish();
		send(1, MESSAGES, (i) -> large(i).qos(1, i));
		this.peer.send(Packets.publish(request.properties().text(Property.RESPONSE_TOPIC).orElseThrow())
			.qos(1, 999)
			.with(Property.CORRELATION_DATA, request.properties().all(Property.CORRELATION_DATA).get(0))
			.payload("!")
			.build());
		assertThat(answer.join()).as("a handler may be waiting for the reply").isEqualTo("!");
		this.gate.complete(null);
		ScriptedConnection first = this.peer;
		accept(Packets.connack().sessionPresent());
		int acknowledged = first.packets(PacketType.PUBACK).size();
		assertThat(this.handled).hasValue(acknowledged);
		sendPaced(acknowledged + 1, 1);
	}

	private void unreleased(MqttRouteDefinitionBuilder route) {
		start(route);
		this.peer.respondWith(Responder.none());
		this.gate.complete(null);
		sendPaced(1, 2);
		send(1, 1, (i) -> large(i).qos(2, i).duplicate());
		await().until(() -> this.peer.packets(PacketType.PUBREC).size() == MESSAGES + 1);
		assertThat(this.handled).hasValue(MESSAGES);
	}

	private void ephemeral(MqttRouteDefinitionBuilder route) {
		this.version.mode(SessionMode.EPHEMERAL);
		storeAfter(CompletableFuture.completedFuture(null));
		start(route);
		send(1, MESSAGES, (i) -> large(i).qos(1, i));
		this.gate.complete(null);
		await().until(() -> this.peer.packets(PacketType.PUBACK).size() == MESSAGES);
		assertThat(this.handled.get() + this.stored.get()).isEqualTo(MESSAGES);
	}

	private void deadLetters(MqttRouteDefinitionBuilder route) {
		storeAfter(this.gate);
		this.version.session((settings) -> settings.maxPayloadSize(256 << 10));
		start(route);
		byte[] oversized = new byte[257 << 10];
		send(1, 300, (i) -> large(i).payload(oversized));
		for (int connection = 0; connection < 5; connection++) {
			this.peer.close();
			accept(Packets.connack().sessionPresent());
			send(1, 150, (i) -> large(i).qos(1, i).payload(oversized));
		}
		assertThat(this.peer.packets(PacketType.PUBACK)).isEmpty();
		this.gate.complete(null);
		await().until(() -> this.peer.packets(PacketType.PUBACK).size() == 150);
		assertThat(this.stored).hasValueGreaterThanOrEqualTo(150);
	}

	/**
	 * The broker repeats the same messages on five connections. One route handles each
	 * copy at once, while the copies pile up for the blocked route.
	 */
	private void reconnects(MqttRouteDefinitionBuilder route) {
		start(route);
		Semaphore fast = new Semaphore(0);
		this.app.register(TestEngine.route("in/#", (delivery) -> fast.release()));
		for (int connection = 0; connection < 5; connection++) {
			this.peer.close();
			accept(Packets.connack().sessionPresent());
			send(1, 150, (i) -> large(i).qos(1, i));
			fast.acquireUninterruptibly(150);
		}
		this.gate.complete(null);
		await().until(() -> this.peer.packets(PacketType.PUBACK).size() == 150);
		assertThat(this.handled).hasValueGreaterThanOrEqualTo(150);
	}

	private void webSocketFrame(MqttRouteDefinitionBuilder route) {
		this.gate.complete(null);
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
			this.app = TestEngine.version("ws://127.0.0.1:" + server.getLocalPort(), "app", this.folder)
				.routes(route.build())
				.build()
				.started();
			try (Socket socket = server.accept()) {
				DataOutputStream output = upgrade(socket);
				byte[] connack = Packets.connack().build();
				// The start of a PUBLISH at QoS 1 with a body of 200 MiB. The rest of the
				// body is zeros.
				byte[] head = { 0x32, -128, -128, -128, 100, 0, 2, 'i', 'n', 0, 1 };
				byte[] next = Packets.publish("in").qos(1, 2).build();
				int zeros = (200 << 20) - 6;
				output.writeShort(0x827F);
				output.writeLong(connack.length + head.length + zeros + next.length);
				output.write(connack);
				output.write(head);
				for (int left = zeros; left > 0; left -= LARGE.length) {
					output.write(LARGE, 0, Math.min(left, LARGE.length));
				}
				output.write(next);
				await().until(() -> statistics().resultCount(SettlementResult.WRITTEN) == 2);
				assertThat(this.handled).hasValue(1);
			}
		}
		catch (IOException | NoSuchAlgorithmException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private static DataOutputStream upgrade(Socket socket) throws IOException, NoSuchAlgorithmException {
		BufferedReader input = new BufferedReader(
				new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
		String key = input.lines()
			.takeWhile((line) -> !line.isEmpty())
			.filter((line) -> line.startsWith("Sec-WebSocket-Key"))
			.toList()
			.get(0)
			.split(" ")[1];
		byte[] digest = MessageDigest.getInstance("SHA-1")
			.digest((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(StandardCharsets.US_ASCII));
		DataOutputStream output = new DataOutputStream(socket.getOutputStream());
		output.writeBytes(
				"HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Protocol: mqtt\r\n"
						+ "Sec-WebSocket-Accept: " + Base64.getEncoder().encodeToString(digest) + "\r\n\r\n");
		assertThat(input.read()).as("the frame of the CONNECT").isEqualTo(0x82);
		return output;
	}

	private void storeAfter(CompletableFuture<Void> ready) {
		this.version
			.decorated(
					UnaryOperator.identity(), (
							store) -> (DeadLetterStore) Proxy
								.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { DeadLetterStore.class },
										(proxy, method,
												arguments) -> method.getName().equals("write")
														? ready
															.thenCompose(
																	(none) -> store.write((DeadLetter) arguments[0]))
															.thenRun(this.stored::incrementAndGet)
														: method.invoke(store, arguments)));
	}

	private void handle(MqttDelivery delivery) {
		this.gate.join();
		this.handled.incrementAndGet();
	}

	private void start(MqttRouteDefinitionBuilder route) {
		this.app = this.version.routes(route.build(), TestEngine.route("probe", (delivery) -> this.probes.release()))
			.build()
			.started();
		accept(Packets.connack());
		this.app.await(SessionState.ACTIVE);
	}

	private void accept(Packets.Connack connack) {
		this.peer = this.broker.accept();
		this.peer.handshake(connack);
		this.peer.autoRespond();
	}

	private void sendPaced(int first, int qos) {
		for (int from = first; from <= MESSAGES; from += 100) {
			int last = Math.min(from + 99, MESSAGES);
			send(from, last, (i) -> large(i).qos(qos, i));
			await().until(() -> this.handled.get() == last);
		}
	}

	/**
	 * Sends the numbered messages, and waits until the client has read them, as shown by
	 * a later message to the route {@code probe}.
	 */
	private void send(int first, int last, IntFunction<Packets.Publish> message) {
		for (int i = first; i <= last; i++) {
			this.peer.send(message.apply(i).build());
		}
		this.peer.send(Packets.publish("probe").payload(LARGE).build());
		this.probes.acquireUninterruptibly();
	}

	private static Packets.Publish large(int number) {
		return Packets.publish("in/" + number).payload(LARGE);
	}

	private RouterStatistics statistics() {
		return this.app.engine().router().statistics();
	}

	@Override
	public void close() {
		this.gate.complete(null);
		this.app.close();
		this.broker.close();
	}

	private final class BatchHandler implements BatchRouteHandler {

		@Override
		public Object read(MqttDelivery delivery) {
			return delivery;
		}

		@Override
		public CompletionStage<?> handle(List<Object> elements) {
			return InboundFlood.this.gate.thenRun(() -> InboundFlood.this.handled.addAndGet(elements.size()));
		}

	}

	enum Scenario {

		LANE, MANY_LANES, PROPERTIES, FUTURES, BATCH, PAUSED_ROUTE, UNMATCHED_TOPICS, WIDE_WINDOW, UNRELEASED_QOS_2,
		EPHEMERAL, DEAD_LETTERS, RECONNECTS, WEBSOCKET_FRAME

	}

}
