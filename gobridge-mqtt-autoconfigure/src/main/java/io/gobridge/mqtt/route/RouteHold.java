package io.gobridge.mqtt.route;

/**
 * Keeps routes of a session paused even if the application resumes them, as an operator's
 * pause requires. Internal. The methods are called under the lock of the registry, so
 * they must not block.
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
