package io.gobridge.mqtt.actuate;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.store.UnansweredRequestException;
import org.junit.jupiter.api.Test;
import org.mockito.Answers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.OperationType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests how a standby replica asks the leader for the state of 200 sessions. */
class LeaderViewTests {

	private static final List<String> SITES = IntStream.range(0, 200).mapToObj((i) -> "site-" + i).toList();

	private final List<String> askedThrough = new ArrayList<>();

	private Predicate<String> unreachable = (site) -> false;

	@Test
	void theLeaderIsAskedOnceForAllItsSessions() {
		assertThat(view(SITES).findValuesAsString("state")).hasSize(200).containsOnly("ACTIVE");
		assertThat(this.askedThrough).hasSize(1);
	}

	@Test
	void aSessionThatTheLeaderHasRemovedDoesNotHideItsOthers() {
		this.unreachable = "site-0"::equals;
		assertThat(view(SITES).findValues("leaderProblem").size()).isOne();
	}

	@Test
	void aLeaderThatDoesNotAnswerIsNotAskedForEachSession() {
		this.unreachable = (site) -> true;
		assertThat(view(SITES).findValues("leaderProblem")).hasSize(200);
		assertThat(this.askedThrough).hasSizeLessThanOrEqualTo(2);
	}

	@Test
	void aSessionThatEntersDuringTheRequestGetsNoEmptyDescription() {
		this.unreachable = (site) -> true;
		assertThat(view(SITES.subList(0, 199)).path("sessions").has("site-199")).isFalse();
	}

	private JsonNode view(List<String> described) {
		Leaders leaders = new Leaders(FixedSessions.of(SITES.stream().map(this::parts).toList()), JsonMapper.shared());
		LeaderRequest request = new LeaderRequest(LeaderRequest.FORMAT, "mqtt", OperationType.READ, 0, false, Map.of(),
				new LeaderRequest.Caller(null, List.of(), null), null);
		return new LeaderView(leaders, request).ofAll(Map.of("sessions", describe(described, "STANDBY"))).body();
	}

	private static Map<String, Object> describe(List<String> sites, String state) {
		return sites.stream().collect(Collectors.toMap((site) -> site, (site) -> Map.of("state", state)));
	}

	private MqttSessionParts parts(String site) {
		ManagedSession session = mock();
		given(session.name()).willReturn(site);
		ReplicaStatus standby = mock(ReplicaStatus.class, (call) -> switch (call.getMethod().getName()) {
			case "leader" -> "web1";
			case "askLeader" -> ask(site);
			default -> Answers.RETURNS_DEFAULTS.answer(call);
		});
		return new MqttSessionParts(session, null, null, null, null, null, null, null, null, null, null, null, standby,
				null, true);
	}

	private InputStream ask(String site) throws UnansweredRequestException {
		this.askedThrough.add(site);
		if (this.unreachable.test(site)) {
			throw new UnansweredRequestException("there is no leader yet", false);
		}
		return LeaderAnswer.write(Map.of("answeredBy", "web1", "sessions", describe(SITES, "ACTIVE")),
				JsonMapper.shared());
	}

}
