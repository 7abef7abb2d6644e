package io.gobridge.mqtt.inbox.queue;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import org.jspecify.annotations.Nullable;

/**
 * The recipient of inbox records, usually one registration of a route. Compared by
 * identity: each registration has its own key. Times are ticks of the logical clock of
 * the {@link RouteHistory}.
 * <p>
 * An encoded key has its kind, the route's id, whether the route is declared, its
 * filters, and a 32-bit number. In format 1, that number counts the routes that shared a
 * filter with the route, and their ids follow. In format 2, the number is -1, and
 * {@link #registeredAt()} and {@link #since()} follow with 64 bits each. Then come the
 * ids of the {@link #earlierOwners()}. If a key has no tick of registration, format 2 has
 * the number 0 instead, and nothing follows. The key of a replay ends with its number.
 */
public final class QueueKey {

	/**
	 * In an encoded key, this marker says that the fields of format 2 follow. At this
	 * position, format 1 has the number of routes that shared a filter.
	 */
	private static final int TICKS = -1;

	private static final Predicate<QueueKey> UNCONTESTED = (older) -> false;

	/** How many messages for this key wait to be appended. */
	final AtomicInteger uncommitted = new AtomicInteger();

	/**
	 * Whether the route's registration has ended, so that new messages no longer get this
	 * key.
	 */
	volatile boolean ended;

	private final Kind kind;

	private final String route;

	private final List<String> filters;

	private final boolean declared;

	private final long registeredAt;

	private final long since;

	private final Set<String> earlierOwners;

	private final Predicate<QueueKey> contested;

	private final long replay;

	private byte @Nullable [] encoded;

	private QueueKey(Kind kind, String route, List<String> filters, boolean declared) {
		this(kind, route, filters, declared, 0, 0, Set.of(), UNCONTESTED, StoredDelivery.NO_REPLAY);
	}

	private QueueKey(Kind kind, String route, List<String> filters, boolean declared, long registeredAt, long since,
			Set<String> earlierOwners, Predicate<QueueKey> contested, long replay) {
		this.kind = kind;
		this.route = route;
		this.filters = List.copyOf(filters);
		this.declared = declared;
		this.registeredAt = registeredAt;
		this.since = since;
		this.earlierOwners = earlierOwners;
		this.contested = contested;
		this.replay = replay;
	}

	/**
	 * Creates the key of a route without recording the route in a {@link RouteHistory}.
	 * @param declared whether the route exists from the application's start, and is not
	 * registered at run time
	 */
	public static QueueKey ofRoute(String route, List<String> filters, boolean declared) {
		return new QueueKey(Kind.ROUTE, route, filters, declared);
	}

	static QueueKey registered(String route, List<String> filters, boolean declared, long tick,
			Predicate<QueueKey> contested) {
		return new QueueKey(Kind.ROUTE, route, filters, declared, tick, tick, Set.of(), contested,
				StoredDelivery.NO_REPLAY);
	}

	/** The key of the reader that turns a route's stranded messages into dead letters. */
	public static QueueKey givingUp(String route) {
		return new QueueKey(Kind.GIVEN_UP, route, List.of(), false);
	}

	/** Creates a key for messages that have no route. */
	public static QueueKey of(Kind kind, List<String> filters) {
		return new QueueKey(kind, "", filters, false);
	}

	public Kind kind() {
		return this.kind;
	}

	/** The id of the route, or an empty string for messages that have no route. */
	public String route() {
		return this.route;
	}

	/**
	 * The route's filters or, for messages without a route, the wanted or removed filters
	 * that match them.
	 */
	public List<String> filters() {
		return this.filters;
	}

	public boolean isDeclared() {
		return this.declared;
	}

	/** The tick of the {@link RouteHistory} at which its route was registered. */
	public long registeredAt() {
		return this.registeredAt;
	}

	/** The earliest tick at which a record with this key may have arrived. */
	public long since() {
		return this.since;
	}

	/**
	 * The ids of the routes that owned these records earlier, and did not handle them.
	 */
	public Set<String> earlierOwners() {
		return this.earlierOwners;
	}

	/**
	 * Whether this key's reader may read all records of an older key with the same
	 * recipient. If not, a sweep has to decide about each of those records.
	 */
	public boolean continues(QueueKey older) {
		return older == this || older.kind != Kind.ROUTE
				|| (this.filters.containsAll(older.filters) && !this.contested.test(older));
	}

	QueueKey inheriting(QueueKey source, List<String> earlierIds) {
		Set<String> owners = new TreeSet<>(source.earlierOwners);
		owners.add(source.route);
		owners.addAll(earlierIds);
		return new QueueKey(this.kind, this.route, this.filters, this.declared, this.registeredAt, source.since, owners,
				UNCONTESTED, source.replay);
	}

	QueueKey at(long registeredAt, long since) {
		return new QueueKey(this.kind, this.route, this.filters, this.declared, registeredAt, since, this.earlierOwners,
				UNCONTESTED, this.replay);
	}

	/** The key under which this key's route gets the messages of a replay. */
	QueueKey replaying(long replay) {
		return new QueueKey(this.kind, this.route, this.filters, this.declared, this.registeredAt, this.since,
				this.earlierOwners, UNCONTESTED, replay);
	}

	public boolean isReplay() {
		return this.replay != StoredDelivery.NO_REPLAY;
	}

	/** The number of the replay: when it began, in milliseconds of the epoch. */
	long replay() {
		return this.replay;
	}

	/** The route of an encoded key, or an empty string if the key is not a route's. */
	static String routeOf(byte[] encoded) {
		FieldReader fields = new FieldReader(encoded);
		return (fields.readByte() == Kind.ROUTE.code) ? fields.readText() : "";
	}

	/**
	 * A name for the recipient that stays the same when a route is registered again. A
	 * reader may read the queues of other keys with the same name; see
	 * {@link #continues}. The {@link #givingUp} reader of a route also reads that route's
	 * queues, although their keys have another name.
	 */
	String recipient() {
		return ((this.kind == Kind.DEAD_LETTER) ? Kind.GIVEN_UP : this.kind).code + this.route;
	}

	synchronized byte[] encode() {
		byte[] known = this.encoded;
		if (known == null) {
			FieldWriter fields = new FieldWriter(64).writeByte(this.kind.code)
				.writeText(this.route)
				.writeBoolean(this.declared);
			writeTexts(fields, this.filters);
			if (this.registeredAt == 0) {
				fields.writeInt(0);
			}
			else {
				writeTexts(fields.writeInt(TICKS).writeLong(this.registeredAt).writeLong(this.since),
						this.earlierOwners);
			}
			known = (isReplay() ? fields.writeLong(this.replay) : fields).toByteArray();
			this.encoded = known;
		}
		return known;
	}

	/**
	 * Decodes a key of the current format or of format 1.
	 * @param peers receives the routes that shared a filter with the key's route, which
	 * only format 1 lists
	 */
	static QueueKey decode(byte[] encoded, List<String> peers) {
		FieldReader fields = new FieldReader(encoded);
		Kind kind = Kind.ofCode(fields.readByte());
		String route = fields.readText();
		boolean declared = fields.readBoolean();
		List<String> filters = readTexts(fields);
		int count = fields.readInt();
		if (count == TICKS) {
			return new QueueKey(kind, route, filters, declared, fields.readLong(), fields.readLong(),
					new TreeSet<>(readTexts(fields)), UNCONTESTED,
					fields.hasRemaining() ? fields.readLong() : StoredDelivery.NO_REPLAY);
		}
		Stream.generate(fields::readText).limit(count).forEach(peers::add);
		return new QueueKey(kind, route, filters, declared);
	}

	static void writeTexts(FieldWriter fields, Collection<String> texts) {
		fields.writeInt(texts.size());
		texts.forEach(fields::writeText);
	}

	static List<String> readTexts(FieldReader fields) {
		return Stream.generate(fields::readText).limit(fields.readInt()).toList();
	}

	/** The kinds of key. Their codes are stored, and must never change. */
	public enum Kind {

		/** Messages for a route, which may no longer be registered. */
		ROUTE(0),

		/** Messages that match a wanted filter, but that no route has taken. */
		COVERED(1),

		/**
		 * Messages that matched no wanted filter, but arrived while routes could still be
		 * registered (the grace window).
		 */
		UNMATCHED(2),

		/**
		 * Messages that are to become dead letters, because their filter was removed or
		 * an operator has asked for it.
		 */
		GIVEN_UP(3),

		/**
		 * Dead letters on their way to the dead-letter store. Each is stored as a message
		 * whose topic is the dead letter's id, and whose payload is the encoded dead
		 * letter.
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
