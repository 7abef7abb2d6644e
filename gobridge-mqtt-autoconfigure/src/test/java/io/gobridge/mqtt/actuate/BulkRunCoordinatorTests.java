package io.gobridge.mqtt.actuate;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests a bulk redrive of dead letters that is requested while this replica becomes the
 * leader.
 */
class BulkRunCoordinatorTests {

	private final List<LeaderRequest> started = new ArrayList<>();

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2, 3, 4 })
	void startsOnceWheneverTheTakeoverFalls(int looksBefore) {
		ManagedSession session = mock();
		given(session.name()).willReturn("default");
		MqttSessionParts parts = new MqttSessionParts(session, null, null, null, null, null, null, null, null, null,
				null, null, new Successor(looksBefore), null, false);
		LeaderRequest request = new LeaderRequest(LeaderRequest.FORMAT, "mqttdeadletters", OperationType.WRITE, 0, true,
				Map.of("action", "redrive"), new LeaderRequest.Caller(null, List.of(), null), null);

		Leaders leaders = new Leaders(FixedSessions.of(List.of(parts)), JsonMapper.shared());
		Object answer = new BulkRunCoordinator(leaders).act(request, false, this::run);

		assertThat(((WebEndpointResponse<?>) answer).getStatus()).isEqualTo(202);
		assertThat(this.started).containsExactly(request);
	}

	private Object run(LeaderRequest request) {
		if (request.type() == OperationType.READ) {
			return Map.of();
		}
		this.started.add(request);
		return new WebEndpointResponse<>(Map.of("state", "RUNNING"), 202);
	}

	/**
	 * A replica that becomes the leader after the given number of calls to
	 * {@code leads()}.
	 */
	private final class Successor implements ReplicaStatus {

		private int looks;

		Successor(int looks) {
			this.looks = looks;
		}

		@Override
		public boolean leads() {
			return this.looks-- <= 0;
		}

		@Override
		public InputStream askLeader(boolean write, byte[] request) {
			JsonMapper json = JsonMapper.shared();
			return LeaderAnswer.write(run(json.readValue(request, LeaderRequest.class)), json);
		}

		@Override
		public String leader() {
			return "web1";
		}

		@Override
		public String name() {
			return "web2";
		}

		@Override
		public boolean isConfirmed() {
			return false;
		}

	}

}
