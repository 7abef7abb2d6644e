package io.gobridge.mqtt.route;

/**
 * Enforces an operator's persistent pauses: it keeps a route of a session paused even if
 * the application resumes the route. Internal. The methods are called under the lock of
 * the registry, so they must not block.
 */
public interface RouteHold {

	/**
	 * Decides whether a route is kept paused. Called before the route gets its first
	 * message, and whenever the registry is asked to check it again.
	 * @param route the route
	 * @return whether the route must stay paused
	 */
	boolean holds(RouteRegistration route);

	/**
	 * Called when a paused route is asked to resume.
	 * @param route the route
	 */
	void resumed(RouteRegistration route);

}
