package io.gobridge.mqtt.inbox.queue;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import org.jspecify.annotations.Nullable;

/**
 * Whom a record of the inbox is for. Compared by identity: each registration of a route
 * has its own.
 */
public final class QueueKey {

	/** How many messages wait to be appended. */
	final AtomicInteger uncommitted = new AtomicInteger();

	private final Kind kind;

	private final String route;

	private final List<String> filters;

	private final boolean declared;

	private volatile Set<String> peers = Set.of();

	private byte @Nullable [] encoded;

	private QueueKey(Kind kind, String route, List<String> filters, boolean declared) {
		this.kind = kind;
		this.route = route;
		this.filters = List.copyOf(filters);
		this.declared = declared;
	}

	/**
	 * The key of a route.
	 * @param declared whether it exists from the start, and is not registered at run time
	 */
	public static QueueKey ofRoute(String route, List<String> filters, boolean declared) {
		return new QueueKey(Kind.ROUTE, route, filters, declared);
	}

	/** The key of a reader that takes what no route with this id takes. */
	public static QueueKey givingUp(String route) {
		return new QueueKey(Kind.GIVEN_UP, route, List.of(), false);
	}

	/** A key of messages without a route. */
	public static QueueKey of(Kind kind, List<String> filters) {
		return new QueueKey(kind, "", filters, false);
	}

	public Kind kind() {
		return this.kind;
	}

	/** The id of the route, or empty. */
	public String route() {
		return this.route;
	}

	/** The filters of the route, those that cover the message, or the removed one. */
	public List<String> filters() {
		return this.filters;
	}

	public boolean isDeclared() {
		return this.declared;
	}

	/** Whether another route had one of the filters too, and so got its own copies. */
	public boolean hasPeer(String route) {
		return this.peers.contains(route);
	}

	public synchronized void addPeers(Collection<String> routes) {
		if (!this.peers.containsAll(routes)) {
			Set<String> all = new TreeSet<>(this.peers);
			all.addAll(routes);
			this.peers = all;
			this.encoded = null;
		}
	}

	/** Forgets earlier peers, which is safe while it has no backlog. */
	public synchronized void retainPeers(Collection<String> routes) {
		Set<String> kept = new TreeSet<>(this.peers);
		if (kept.retainAll(routes)) {
			this.peers = kept;
			this.encoded = null;
		}
	}

	Set<String> peers() {
		return this.peers;
	}

	/** Equal for keys whose readers take each other's records. */
	String recipient() {
		return ((this.kind == Kind.DEAD_LETTER) ? Kind.GIVEN_UP : this.kind).code + this.route;
	}

	synchronized byte[] encode() {
		byte[] known = this.encoded;
		if (known == null) {
			FieldWriter fields = new FieldWriter(64).writeByte(this.kind.code)
				.writeText(this.route)
				.writeBoolean(this.declared);
			for (Collection<String> texts : List.of(this.filters, this.peers)) {
				fields.writeInt(texts.size());
				texts.forEach(fields::writeText);
			}
			known = fields.toByteArray();
			this.encoded = known;
		}
		return known;
	}

	static QueueKey decode(byte[] encoded) {
		FieldReader fields = new FieldReader(encoded);
		Kind kind = Kind.ofCode(fields.readByte());
		String route = fields.readText();
		boolean declared = fields.readBoolean();
		QueueKey key = new QueueKey(kind, route, texts(fields), declared);
		key.addPeers(texts(fields));
		return key;
	}

	private static List<String> texts(FieldReader fields) {
		return Stream.generate(fields::readText).limit(fields.readInt()).toList();
	}

	/** The kinds of key. Their codes are stored, and must never change. */
	public enum Kind {

		/** A route, which may be missing now. */
		ROUTE(0),

		/** Wanted, but no route took it. */
		COVERED(1),

		/** Not wanted when it arrived, during the grace window. */
		UNMATCHED(2),

		/** To become a dead letter, because its filter was removed. */
		GIVEN_UP(3),

		/**
		 * A dead letter on its way to the store: the topic is its id, the payload its
		 * record.
		 */
		DEAD_LETTER(4);

		private final int code;

		Kind(int code) {
			this.code = code;
		}

		private static Kind ofCode(int code) {
			return Stream.of(values())
				.filter((kind) -> kind.code == code)
				.findFirst()
				.orElseThrow(() -> new IllegalArgumentException("Unknown kind of inbox queue: " + code));
		}

	}

}
