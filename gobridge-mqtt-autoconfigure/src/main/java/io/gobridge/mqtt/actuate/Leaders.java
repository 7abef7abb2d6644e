package io.gobridge.mqtt.actuate;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.store.UnansweredRequestException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.OperationType;

/**
 * Finds and asks the leaders of this replica's sessions. Each replicated session has its
 * own leader: the replica that holds its lease.
 *
 * @param sessions all sessions, including those that are not replicated
 * @param mapper the application's JSON mapper, which serializes the answers
 */
record Leaders(SessionSet<MqttSessionParts> sessions, JsonMapper mapper) {

	List<MqttSessionParts> replicated() {
		return this.sessions.all().stream().filter((parts) -> parts.replica() != null).toList();
	}

	@Nullable MqttSessionParts find(@Nullable String session) {
		return (session != null) ? this.sessions.find(session) : null;
	}

	/**
	 * Returns the replicated sessions that this replica does not lead. A provided session
	 * without any leader is left out, unless it is the session given as {@code named}.
	 */
	List<MqttSessionParts> ledElsewhere(@Nullable String named) {
		return this.sessions.all()
			.stream()
			.filter((parts) -> parts.isLedElsewhere() && (!parts.isVacant() || parts.name().equals(named)))
			.toList();
	}

	/** Picks one session for each leader, and one of the sessions that have no leader. */
	static Stream<MqttSessionParts> onePerLeader(List<MqttSessionParts> sessions) {
		Set<String> leaders = new HashSet<>();
		return sessions.stream().filter((parts) -> leaders.add(leaderName(parts)));
	}

	static ReplicaStatus replica(MqttSessionParts parts) {
		return Objects.requireNonNull(parts.replica());
	}

	static String leaderName(MqttSessionParts parts) {
		return Objects.requireNonNullElse(parts.leadership().leader(), "");
	}

	/**
	 * Forwards a request to the leader of a session, and blocks for the answer. An
	 * unanswered request results in a 503.
	 */
	LeaderAnswer ask(MqttSessionParts parts, LeaderRequest request) {
		boolean write = request.type() != OperationType.READ;
		try {
			return LeaderAnswer.read(replica(parts).askLeader(write, JsonMapper.shared().writeValueAsBytes(request)));
		}
		catch (UnansweredRequestException ex) {
			String why = "Session '" + parts.name() + "': " + ex.getMessage() + ". ";
			if (write && ex.mayHaveRun()) {
				return LeaderAnswer.unavailable(why + "The request may have run. Check that before you repeat it",
						true);
			}
			return LeaderAnswer.unavailable(why + (write ? "Nothing was done; try again" : "Try again"), false);
		}
		catch (IllegalArgumentException ex) {
			return LeaderAnswer.of(Responses.CONTENT_TOO_LARGE,
					JsonMapper.shared().valueToTree(Map.of("message", String.valueOf(ex.getMessage()))));
		}
	}

}
