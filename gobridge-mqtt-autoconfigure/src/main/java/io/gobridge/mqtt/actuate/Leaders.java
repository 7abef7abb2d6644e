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
 * The leaders of this replica's sessions, and how to ask them.
 *
 * @param sessions all sessions, also those that no replicas share
 * @param mapper the application's, which writes the answers
 */
record Leaders(SessionSet<MqttSessionParts> sessions, JsonMapper mapper) {

	private static final int CONTENT_TOO_LARGE = 413;

	List<MqttSessionParts> replicated() {
		return this.sessions.all().stream().filter((parts) -> parts.replica() != null).toList();
	}

	@Nullable MqttSessionParts find(@Nullable String session) {
		return (session != null) ? this.sessions.find(session) : null;
	}

	/** Leaves out vacant sessions, unless the request names one. */
	List<MqttSessionParts> ledElsewhere(@Nullable String named) {
		return this.sessions.all()
			.stream()
			.filter((parts) -> parts.isLedElsewhere() && (!parts.isVacant() || parts.name().equals(named)))
			.toList();
	}

	/** One of these sessions for each leader, and one of those without a leader. */
	static Stream<MqttSessionParts> onePerLeader(List<MqttSessionParts> sessions) {
		Set<String> leaders = new HashSet<>();
		return sessions.stream().filter((parts) -> leaders.add(leaderName(parts)));
	}

	static ReplicaStatus replica(MqttSessionParts parts) {
		return Objects.requireNonNull(parts.replica());
	}

	static String leaderName(MqttSessionParts parts) {
		return Objects.requireNonNullElse(replica(parts).leader(), "");
	}

	/** Blocks until the leader of a session has answered, or is known not to. */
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
			return LeaderAnswer.of(CONTENT_TOO_LARGE,
					JsonMapper.shared().valueToTree(Map.of("message", String.valueOf(ex.getMessage()))));
		}
	}

}
