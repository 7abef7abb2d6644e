package io.gobridge.mqtt.engine.election;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ForwardingListener;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks when the connection for publishing sends its Clean Start, which could discard
 * the durable session: for each {@link DialMode}, with each answer of the broker to the
 * preceding probe.
 */
class CleanStartTests {

	private static final SessionSettings SESSION = SessionSettings.builder("default")
		.clientId("fleet")
		.addresses(List.of("tcp://localhost:1883"))
		.mode(SessionMode.PERSISTENT)
		.build();

	private final List<String> packets = new CopyOnWriteArrayList<>();

	static Stream<Arguments> attempts() {
		Map<DialMode, ElectionFacts> examples = Situations.standbys()
			.collect(Collectors.toMap((facts) -> ElectionDecision.of(facts).dialMode(), Function.identity(),
					(one, next) -> one));
		return Stream.of(DialMode.values())
			.flatMap((dialMode) -> Stream.of(Answer.values())
				.map((answer) -> Arguments.of(dialMode, answer, examples.get(dialMode))));
	}

	@ParameterizedTest(name = "{0}, {1}")
	@MethodSource("attempts")
	void aCleanStartFollowsOnlyAProbeThatWasAcceptedAndFoundNoSession(DialMode dialMode, Answer answer,
			ElectionFacts facts) {
		ElectionCoordinator coordinator = new ElectionCoordinator(SESSION, null, new Standby(), SessionClock.SYSTEM);
		coordinator.await((initial) -> facts);
		ProbedAttempt attempt = new ProbedAttempt((request, ids, listener) -> connect(request, listener, answer),
				ConnectRequest.of(SESSION, "tcp://localhost:1883", ProtocolVersion.MQTT_5, true), coordinator);
		attempt.begin(() -> null, new PacketIdentifiers(), ForwardingListener.DEAF);
		attempt.probeEnded().join();
		assertThat(this.packets).isEqualTo(switch (dialMode) {
			case CLOSED, WAIT, CLAIM_FIRST_PROBE -> List.of();
			case PROBE_ONLY -> probe(answer);
			case BESIDE_PROBE ->
				(answer == Answer.NEW_SESSION) ? List.of("probe", "clean start", "probe leaves") : probe(answer);
			case BESIDE_SESSION -> (answer == Answer.NEW_SESSION) ? List.of("probe", "probe leaves", "clean start")
					: (answer == Answer.NEW_SESSION_THEN_CUT) ? List.of("probe", "clean start") : probe(answer);
		});
	}

	private static List<String> probe(Answer answer) {
		return (answer == Answer.NEW_SESSION || answer == Answer.DURABLE_SESSION) ? List.of("probe", "probe leaves")
				: List.of("probe");
	}

	/**
	 * A fake broker that answers before this method returns. It gives the probe the
	 * scripted answer, and accepts every Clean Start.
	 */
	private BrokerConnection connect(ConnectRequest request, ConnectionListener listener, Answer toProbe) {
		CompletableFuture<Disconnection> end = new CompletableFuture<>();
		end.thenAccept(listener::closed);
		String name = request.cleanStart() ? "clean start" : "probe";
		Answer answer = request.cleanStart() ? Answer.NEW_SESSION : toProbe;
		boolean sent = listener.mayConnect();
		if (sent) {
			this.packets.add(name);
			if (answer.accepts) {
				listener.connected(new ConnAck(ProtocolVersion.MQTT_5, answer == Answer.DURABLE_SESSION, 10, 2, true,
						null, 0, true, true, true, null, null, null, null, null));
			}
			if (answer.end != null) {
				end.complete(new Disconnection(answer.end, ReasonCodes.NOT_AUTHORIZED, "as scripted", null));
			}
		}
		return (BrokerConnection) Proxy.newProxyInstance(getClass().getClassLoader(),
				new Class<?>[] { BrokerConnection.class }, (proxy, method, arguments) -> switch (method.getName()) {
					case "isOver" -> end.isDone();
					case "ping" -> CompletableFuture.completedFuture(null);
					case "close" -> end.complete(new Disconnection(Disconnection.Kind.CLOSED, -1, "closed", null))
							&& sent && this.packets.add(name + " leaves");
					default -> throw new UnsupportedOperationException(method.getName());
				});
	}

	enum Answer {

		UNREACHABLE(false, Disconnection.Kind.UNREACHABLE), REFUSAL(false, Disconnection.Kind.REFUSED),
		DURABLE_SESSION(true, null), NEW_SESSION(true, null), NEW_SESSION_THEN_CUT(true, Disconnection.Kind.LOST);

		private final boolean accepts;

		private final Disconnection.Kind end;

		Answer(boolean accepts, Disconnection.Kind end) {
			this.accepts = accepts;
			this.end = end;
		}

	}

	private static final class Standby implements SessionPort {

		private final Degradations degradations = new Degradations("default", SessionClock.SYSTEM);

		@Override
		public ReplicaRole role() {
			return ReplicaRole.STANDBY;
		}

		@Override
		public SessionSnapshot session() {
			return new SessionSnapshot("default", SessionState.STANDBY, SessionMode.PERSISTENT, "fleet", "",
					Instant.EPOCH, 0, null, null, 0, 0, 0, null, List.of(), null, List.of());
		}

		@Override
		public Degradations degradations() {
			return this.degradations;
		}

		@Override
		public boolean isSecondConnected() {
			return false;
		}

		@Override
		public void reconnectSession() {
		}

		@Override
		public void reconnectSecond() {
		}

		@Override
		public void divertPublishes(boolean toSession) {
		}

		@Override
		public void schedule(Runnable task, Duration delay) {
		}

	}

}
