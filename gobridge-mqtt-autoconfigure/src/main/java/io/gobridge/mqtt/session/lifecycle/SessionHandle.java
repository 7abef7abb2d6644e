package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.event.MqttSessionDegradedEvent;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of a session may ask of it. The handle comes first, the parts are
 * created with it, and the session is created from the parts. Nothing is asked before the
 * session has been started.
 */
public final class SessionHandle {

	private final Degradations degradations;

	private final SessionLeadership leadership;

	private final Set<String> silentAddresses = ConcurrentHashMap.newKeySet();

	private volatile Set<String> silentAddressesOfOther = ConcurrentHashMap.newKeySet();

	private volatile @Nullable ManagedSession session;

	private volatile ProtocolVersion protocol = ProtocolVersion.MQTT_5;

	private volatile Supplier<@Nullable String> needOfMqtt5 = () -> null;

	private volatile Supplier<CompletableFuture<Void>> permission = () -> CompletableFuture.completedFuture(null);

	public SessionHandle(Degradations degradations, SessionLeadership leadership) {
		this.degradations = degradations;
		this.leadership = leadership;
	}

	void attach(ManagedSession session) {
		this.session = session;
		this.degradations.listener((degradation, over) -> session
			.publish(new MqttSessionDegradedEvent(session, session.name(), degradation, over)));
	}

	SessionLeadership leadership() {
		return this.leadership;
	}

	/**
	 * Whether this instance may use the session at this moment. Only the leader may use a
	 * shared session: no other replica begins a handler, connects or changes what is
	 * recorded about the session. Any thread.
	 * @return whether the session is ours
	 */
	public boolean isOurs() {
		return this.leadership.isHeld();
	}

	/**
	 * What the session speaks, or tries next if that is not decided yet. Any thread.
	 * @return the version of MQTT
	 */
	public ProtocolVersion protocol() {
		return this.protocol;
	}

	void protocol(ProtocolVersion protocol) {
		this.protocol = protocol;
	}

	/**
	 * Says what keeps the session from speaking MQTT 3.1.1, if it may choose.
	 * @param need says what is configured that only MQTT 5 can do, and why, without a
	 * full stop, or returns {@code null}; called by the session's thread
	 */
	public void needOfMqtt5(Supplier<@Nullable String> need) {
		this.needOfMqtt5 = need;
	}

	@Nullable String needOfMqtt5() {
		return this.needOfMqtt5.get();
	}

	/**
	 * Makes each attempt wait, before its timeout begins.
	 * @param permission called by the session's thread
	 */
	public void dialAfter(Supplier<CompletableFuture<Void>> permission) {
		this.permission = permission;
	}

	/**
	 * Lets two connections to the same broker learn of silent addresses from each other.
	 * @param other the handle of the other connection
	 */
	public void shareSilentAddresses(SessionHandle other) {
		this.silentAddressesOfOther = other.silentAddresses;
		other.silentAddressesOfOther = this.silentAddresses;
	}

	Set<String> silentAddresses() {
		return this.silentAddresses;
	}

	Set<String> silentAddressesOfOther() {
		return this.silentAddressesOfOther;
	}

	CompletableFuture<Void> permissionToDial() {
		return this.permission.get();
	}

	/**
	 * Where a part reports what keeps it from doing all that it should.
	 * @return the problems of the session
	 */
	public Degradations degradations() {
		return this.degradations;
	}

	/**
	 * Asks for a reconciliation, after the one that is running, if any. Without a
	 * connection nothing happens: the next one reconciles anyway.
	 */
	public void reconcile() {
		session().reconcileSoon();
	}

	/**
	 * Whether the session has begun to stop.
	 * @return whether it takes no more messages
	 */
	public boolean isStopping() {
		return session().isStopping();
	}

	/**
	 * Asks for a new connection.
	 */
	public void reconnect() {
		session().reconnect();
	}

	/**
	 * Asks for a new connection that running handlers may be waiting for, so they get
	 * only a short time to finish.
	 */
	public void reconnectPromptly() {
		session().reconnect(Duration.ofSeconds(3));
	}

	/**
	 * Ends the connection until an operator has decided.
	 * @param migration why, and what can be done
	 */
	public void requireMigration(MigrationRequired migration) {
		session().requireMigration(migration);
	}

	/**
	 * Publishes an event of the session. Returns at once.
	 * @param event creates the event from the session and its name
	 */
	public void publish(BiFunction<MqttSession, String, MqttSessionEvent> event) {
		ManagedSession session = session();
		session.publish(event.apply(session, session.name()));
	}

	private ManagedSession session() {
		ManagedSession session = this.session;
		if (session == null) {
			throw new IllegalStateException("The session has not been created yet");
		}
		return session;
	}

}
