package io.gobridge.mqtt.router.failure;

import java.util.List;

import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import org.jspecify.annotations.Nullable;

/** Finds the route that gets a stored retry or a dead letter of a route id. */
public final class RouteSuccessor {

	private RouteSuccessor() {
	}

	/**
	 * The id of the only route that names an id in {@code formerly}, unless a route still
	 * has that id. Otherwise the id itself.
	 * @param matching the routes that subscribe to the topic of the message
	 */
	public static @Nullable String of(@Nullable String id, List<RouteDispatch> matching) {
		if (id == null || matching.stream().anyMatch((dispatch) -> dispatch.route().id().equals(id))) {
			return id;
		}
		List<String> successors = matching.stream()
			.filter((dispatch) -> dispatch.route().registration().formerly().contains(id))
			.map((dispatch) -> dispatch.route().id())
			.toList();
		return (successors.size() == 1) ? successors.get(0) : id;
	}

}
