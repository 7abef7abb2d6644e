package io.gobridge.mqtt.store;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.store.StoreException.Kind;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;

/**
 * Decides whether one session may use its stores, and words the refusals. A store belongs
 * to one application and one broker, and has to last. It passes to another owner only if
 * nothing waits in it, or if {@code store.import-from} names its application.
 * Thread-safe. Internal.
 */
public final class StoreRule {

	/** The prefix of a name in {@code store.import-from} that needs no directory. */
	public static final String ONLY_DATABASE = "jdbc:";

	/** JUnit 4 is left out, since some libraries bring it into production. */
	private static final List<String> TEST_CLASSES = List.of("org.springframework.test.context.TestContext",
			"org.junit.platform.commons.JUnitException");

	private final String session;

	private final String keys;

	private final boolean provided;

	private final BrokerName broker;

	private final Declaration declared;

	private final boolean hasLedgerElsewhere;

	/** The other broker whose stores this replica may take over. */
	private volatile @Nullable BrokerName released;

	private volatile @Nullable StoreException inboxRefusal;

	private volatile @Nullable StoreException outboxRefusal;

	/**
	 * Creates the rule without touching a store.
	 * @param keys the prefix of the session's property keys
	 * @param provided whether the session comes from a topology provider
	 * @param hasLedgerElsewhere whether its ledger is in a database, or a bean
	 */
	public StoreRule(String session, String keys, boolean provided, BrokerName broker, Declaration declared,
			boolean hasLedgerElsewhere) {
		this.session = session;
		this.keys = keys;
		this.provided = provided;
		this.broker = broker;
		this.declared = declared;
		this.hasLedgerElsewhere = hasLedgerElsewhere;
	}

	/** The name of this application, or empty. */
	public String application() {
		return this.declared.application();
	}

	/** The broker that the session is set up for. */
	public BrokerName broker() {
		return this.broker;
	}

	/**
	 * Returns why messages must not be acknowledged into an inbox on disk, or
	 * {@code null} if the inbox can be trusted to last.
	 * @param inbox its directory, absolute and without links, which need not exist
	 */
	public @Nullable StoreException refusalOfDisk(Path inbox) {
		if (this.hasLedgerElsewhere && this.declared.inboxByDefault()) {
			return new StoreException(Kind.ACCESS_DENIED, inbox.toString(),
					"would keep acknowledged messages on this instance's disk, which may not last, since the ledger of "
							+ "session '" + this.session + "' is kept elsewhere",
					"Set " + this.keys + "preset to 'resilient' if the directory outlives the process, to "
							+ "'replicated' to keep the inbox in the database, or to 'none' to leave waiting messages "
							+ "at the broker, which drops what exceeds its queue.",
					null);
		}
		if (this.declared.pathByDefault() && ContainerLayer.holds(inbox) && !isTest()) {
			return new StoreException(Kind.ACCESS_DENIED, inbox.toString(),
					"is on this container's own layer, so acknowledged messages would be lost with the container",
					"Mount a volume, and name it in " + this.keys + "store.path. Or set " + this.keys
							+ "preset to 'replicated' to keep the inbox in a database, or to 'none' to leave waiting "
							+ "messages at the broker, which drops what exceeds its queue. For a trial, set "
							+ this.keys + "store.path to any directory.",
					null);
		}
		return null;
	}

	private static boolean isTest() {
		return TEST_CLASSES.stream().anyMatch((name) -> ClassUtils.isPresent(name, StoreRule.class.getClassLoader()));
	}

	/**
	 * Checks that the session may take the messages of an inbox on disk. The inbox must
	 * be closed.
	 * @param name the session for which the inbox is named
	 * @param backlog counts its messages, and is called only for another application's
	 * @throws StoreException if another application has left messages in it
	 */
	public void checkOwner(Path inbox, String name, LongSupplier backlog) {
		String owner = StoreDirectory.applicationOf(inbox);
		if (owner == null || owner.equals(application()) || isImported(owner, name)) {
			return;
		}
		long messages = backlog.getAsLong();
		if (messages > 0) {
			throw new StoreException(Kind.ACCESS_DENIED, inbox.toString(),
					"holds " + messages + " messages of " + describe(owner) + ", and this is "
							+ describe(application()),
					"Give each application its own " + this.keys + "store.path. After a rename, "
							+ (this.provided ? "run under the old name until those messages are handled."
									: advise(importName(owner, name)) + " to take the messages over."),
					null);
		}
	}

	/** Whether the application and broker that a database has recorded are this one's. */
	public boolean owns(String application, BrokerName recorded) {
		return application.equals(application()) && this.broker.isSameBroker(recorded);
	}

	/** Whether the session takes over an application's stores, whatever waits in them. */
	public boolean imports(String application) {
		return isImported(application, this.session);
	}

	/**
	 * Whether a replica checks the owner before it leads. A provided session does not:
	 * its lease is named after its application, and its provider may edit its broker.
	 */
	public boolean guardsLease() {
		return !this.provided;
	}

	/** Whether the session may send an outbox of that broker, whatever waits in it. */
	public boolean maySend(BrokerName recorded) {
		return this.broker.isSameBroker(recorded) || takesAnyOutbox() || recorded.equals(this.released);
	}

	/** Whether the session may send its outbox, whichever broker that has recorded. */
	public boolean takesAnyOutbox() {
		return this.provided || imports(application());
	}

	/** Records that the outbox follows the inbox, which is leaving another broker. */
	public void leave(BrokerName recorded) {
		if (!this.broker.isSameBroker(recorded)) {
			this.released = recorded;
		}
	}

	/** Whether this replica has found that it moves the stores from another broker. */
	public boolean isMoving() {
		return this.released != null;
	}

	/**
	 * Words the refusal of a store in a database.
	 * @param store such as "the outbox 'commands'"
	 * @param key the property that gives the session such a store of its own
	 */
	public StoreException refusal(String store, String key, String application, BrokerName recorded) {
		boolean sameApplication = application.equals(application());
		return new StoreException(Kind.IN_USE, "of " + store,
				"belongs to "
						+ (sameApplication
								? "the broker " + LogText.escaped(recorded.toString())
										+ ", and this replica is set up for " + this.broker
								: describe(application) + ", and this is " + describe(application())),
				"This replica is not ready until nothing waits there, and no replica of that owner runs. Give it a "
						+ "database or a " + this.keys + key + " of its own. For an intended "
						+ (sameApplication ? "move, " : "rename, ")
						+ advise(ONLY_DATABASE + importName(application, this.session))
						+ ", which takes over what waits, also in a rolling update."
						+ (sameApplication ? " If the addresses are one broker, first give all replicas the same "
								+ this.keys + "cluster-id at the old address." : ""),
				null);
	}

	/** Sets why the inbox has certainly another owner, or {@code null} if it has not. */
	public void refuseInbox(@Nullable StoreException refusal) {
		this.inboxRefusal = refusal;
	}

	/** Sets why the outbox has another owner, or {@code null} if it has not. */
	public void refuseOutbox(@Nullable StoreException refusal) {
		this.outboxRefusal = refusal;
	}

	/**
	 * Returns why this replica must not add to the shared outbox, whose messages would go
	 * to another broker, or {@code null} if it may.
	 */
	public @Nullable StoreException refusal() {
		StoreException inbox = this.inboxRefusal;
		return (inbox != null) ? inbox : this.outboxRefusal;
	}

	/**
	 * Whether {@code store.import-from} names an application. Any session's name will do
	 * for another application, since a rename may change both names.
	 */
	private boolean isImported(String application, String name) {
		Stream<String> values = this.declared.importFrom()
			.stream()
			.map((value) -> value.startsWith(ONLY_DATABASE) ? value.substring(ONLY_DATABASE.length()) : value);
		return values.anyMatch(
				(value) -> value.equals(name) || value.equals(application) || value.equals(application + "/" + name)
						|| (!application.equals(application()) && value.startsWith(application + "/")));
	}

	/** Returns the name by which {@code store.import-from} refers to a session. */
	public static String importName(String application, String session) {
		return application.isEmpty() ? session : application + "/" + session;
	}

	private String advise(String name) {
		return "add '" + LogText.escaped(name) + "' to " + this.keys + "store.import-from";
	}

	private static String describe(String application) {
		return application.isEmpty() ? "an application without a name"
				: "application '" + LogText.escaped(application) + "'";
	}

	/**
	 * What the application's properties say about a session's stores.
	 *
	 * @param application the name of the application, or empty
	 * @param importFrom the value of {@code store.import-from}
	 * @param pathByDefault whether {@code store.path} is not set
	 * @param inboxByDefault whether neither {@code preset} nor {@code inbox.enabled} is
	 * set
	 */
	public record Declaration(String application, List<String> importFrom, boolean pathByDefault,
			boolean inboxByDefault) {

		/** For a session that is built without properties. */
		public static final Declaration NONE = new Declaration("", List.of(), false, false);

	}

}
