package io.gobridge.mqtt.topology;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.topology.TopologyStatus.Refusal;

/**
 * Divides a {@link TopologyStatus} among the sessions and the application, each of which
 * reports its share as problems. A session from a provider gets only its own refused
 * entries, so one end user's mistake does not degrade the sessions of other users.
 * Internal.
 */
public final class StatusShares {

	private final TopologyStatus status;

	private final Set<String> configured;

	private final Map<String, List<Refusal>> bySession = new HashMap<>();

	private final List<Refusal> rest = new ArrayList<>();

	/**
	 * Divides a status among the sessions that exist now.
	 * @param configured the names of the sessions from the properties
	 * @param provided the names of the sessions from the providers
	 */
	public StatusShares(TopologyStatus status, Set<String> configured, Set<String> provided) {
		this.status = status;
		this.configured = configured;
		Set<String> absent = status.refused()
			.stream()
			.filter((entry) -> isSession(entry) && entry.runsIn() == null)
			.map(Refusal::id)
			.collect(Collectors.toSet());
		for (Refusal entry : status.refused()) {
			List<String> owners = concerned(entry, provided, absent).stream()
				.filter((name) -> configured.contains(name) || provided.contains(name))
				.toList();
			owners.forEach((name) -> this.bySession.computeIfAbsent(name, (any) -> new ArrayList<>()).add(entry));
			if (owners.isEmpty()) {
				this.rest.add(entry);
			}
		}
	}

	static boolean isSession(Refusal entry) {
		return entry.kind() == TopologyStatus.Kind.SESSION;
	}

	private Set<String> concerned(Refusal entry, Set<String> provided, Set<String> absent) {
		if (entry.runsIn() != null) {
			return Set.of(entry.runsIn());
		}
		if (isSession(entry) || absent.contains(entry.named())) {
			return Set.of();
		}
		// This refused route has never run here, so its filters are unknown. Sessions
		// therefore keep their old subscriptions, in case those belong to the route. If
		// the route names a provided session, only that session is affected. Otherwise
		// all configured sessions are.
		return (entry.named() != null && provided.contains(entry.named())) ? Set.of(entry.named()) : this.configured;
	}

	/** Returns the part of the status that this session reports. */
	public TopologyStatus of(String session) {
		return share(this.configured.contains(session), this.bySession.getOrDefault(session, List.of()));
	}

	/**
	 * Returns the part of the status that belongs to no session. It is reported as
	 * problems of the application.
	 */
	public TopologyStatus ofApplication() {
		return share(this.configured.isEmpty(), this.rest);
	}

	private TopologyStatus share(boolean withFailure, List<Refusal> refused) {
		return new TopologyStatus(this.status.answeredAt(), withFailure ? this.status.failure() : null, refused);
	}

}
