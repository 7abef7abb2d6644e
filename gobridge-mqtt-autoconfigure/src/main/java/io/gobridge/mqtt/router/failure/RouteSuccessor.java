package io.gobridge.mqtt.router.failure;

import java.util.List;

import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import org.jspecify.annotations.Nullable;

/**
 * Finds the route that gets a stored retry or a dead letter. The route on which the
 * message failed may have been renamed since.
 */
public final class RouteSuccessor {

	private RouteSuccessor() {
	}

	/**
	 * Returns the id of the route that lists {@code id} among its former ids
	 * ({@code formerly}). Returns {@code id} itself if a route still has that id, or if
	 * no route or several routes list it.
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
