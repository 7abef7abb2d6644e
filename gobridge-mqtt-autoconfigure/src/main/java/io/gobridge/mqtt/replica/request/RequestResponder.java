package io.gobridge.mqtt.replica.request;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.RequestPoll;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.store.JdbcFailures;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs and answers the operators' requests that standbys put into the
 * {@link RequestTable}, while this replica holds one lease. Standby and leader update a
 * request's row alternately, in numbered steps.
 * <p>
 * The responder sleeps while the table is empty, and the next renewal of the lease wakes
 * it for a new request. One thread runs all statements, so requests occupy at most one of
 * the connections that the inbox needs too.
 */
final class RequestResponder implements RequestPoll {

	static final String THREAD_NAME = "gobridge-mqtt-requests";

	private static final Logger logger = LoggerFactory.getLogger(RequestResponder.class);

	/**
	 * An answer part without content, whose only byte says that more parts follow. It is
	 * sent during a slow request, so that the standby does not time out.
	 */
	private static final byte[] AT_WORK = { 1 };

	private static final long AT_WORK_NANOS = Lease.DURATION.dividedBy(3).toNanos();

	private final Lease lease;

	private final RequestTable table;

	private final Function<byte[], InputStream> operations;

	private final AtomicReference<State> state = new AtomicReference<>(State.UNSURE);

	/**
	 * The requests found by the last poll, by their id. Only the polling thread uses this
	 * map.
	 */
	private final Map<Long, Exchange> exchanges = new HashMap<>();

	RequestResponder(Lease lease, Function<byte[], InputStream> operations) {
		this.lease = lease;
		this.table = new RequestTable(lease.dataSource(), lease.identity());
		this.operations = operations;
	}

	@Override
	public boolean isAsleep() {
		return this.state.get() == State.ASLEEP;
	}

	@Override
	public String noRequest(String inbox) {
		return "NOT EXISTS (SELECT 1 FROM " + RequestTable.TABLE + " ASKED WHERE ASKED.INBOX_ID = " + inbox + ")";
	}

	@Override
	public boolean alert() {
		return this.state.compareAndSet(State.ASLEEP, State.UNSURE);
	}

	@Override
	public void wakeIfUnsure() {
		if (this.state.compareAndSet(State.UNSURE, State.AWAKE)) {
			this.lease.followUp(() -> Threads.start(THREAD_NAME, null, this::serve));
		}
	}

	private void serve() {
		State next = State.UNSURE;
		try {
			Backoff pauses = RequestTable.pauses();
			// Keep polling briefly after a request, since the operator may send another.
			long sleepAt = this.lease.clock().nanoTime();
			while (!this.lease.isOver()) {
				if (look()) {
					pauses.reset();
				}
				long now = this.lease.clock().nanoTime();
				if (!this.exchanges.isEmpty()) {
					sleepAt = now + Lease.RENEWAL_INTERVAL.toNanos();
				}
				else if (now - sleepAt >= 0) {
					next = State.ASLEEP;
					return;
				}
				LockSupport.parkNanos(pauses.next().toNanos());
			}
		}
		catch (SQLException ex) {
			if (JdbcFailures.isMissingOrForbidden(ex)) {
				next = State.CLOSED;
				logger.warn("This leader answers only direct requests, since it cannot use GOBRIDGE_OPERATOR_REQUEST: "
						+ "{}. Grant access to that table, and restart", StatementRunner.describe(ex));
			}
			else {
				logger.debug("Requests are answered after the next renewal: {}", StatementRunner.describe(ex));
			}
		}
		finally {
			this.state.set(next);
		}
	}

	/**
	 * Polls the table and serves each request. Returns whether any request has advanced.
	 */
	private boolean look() throws SQLException {
		List<RequestTable.Listed> rows = this.table.list();
		Set<Long> ids = rows.stream().map(RequestTable.Listed::id).collect(Collectors.toSet());
		this.exchanges.keySet().retainAll(ids);
		boolean advanced = false;
		for (RequestTable.Listed row : rows) {
			advanced |= this.exchanges.computeIfAbsent(row.id(), (id) -> new Exchange(row.write())).serve(row);
		}
		return advanced;
	}

	private enum State {

		/** There may be requests, or the table may be unusable. */
		UNSURE,

		AWAKE,

		/** The table was read, and was empty. */
		ASLEEP,

		/** The table is missing or forbidden. */
		CLOSED

	}

	/** The leader's in-memory state of one request. */
	private final class Exchange {

		private final byte[] token = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);

		/**
		 * The number of the standby's last step that the leader has acted on. It never
		 * decreases.
		 */
		private int step;

		private long steppedAt = RequestResponder.this.lease.clock().nanoTime();

		private byte[] request = {};

		/** The content of the leader's next step, once it is decided. */
		private byte @Nullable [] reply;

		/**
		 * The task that reads the next part of the answer, until its result is moved to
		 * {@link #reply}.
		 */
		private @Nullable CompletableFuture<byte[]> part;

		private volatile @Nullable InputStream answer;

		private volatile boolean failed;

		Exchange(boolean write) {
			this.step = RequestTable.firstStep(write) - 2;
		}

		boolean serve(RequestTable.Listed row) throws SQLException {
			Lease lease = RequestResponder.this.lease;
			if (this.failed || lease.clock().nanoTime() - this.steppedAt > RequestTable.LONGEST_STEP.toNanos()) {
				RequestResponder.this.table.delete(row.id());
				return false;
			}
			if (row.step() == this.step + 2 && row.leaseNumber() == lease.number() && lease.isConfirmed()
					&& (!row.write() || row.step() != RequestTable.CONFIRMED
							|| Arrays.equals(row.content(), this.token))) {
				accept(row);
			}
			byte[] content = (row.step() == this.step) ? reply() : null;
			try {
				return content != null && RequestResponder.this.table.advance(row.id(), this.step + 1, content);
			}
			catch (SQLException ex) {
				// Give up this request. The database may be refusing just this answer,
				// and repeating the statement would then block the other requests.
				this.failed = true;
				logger.warn("The answer to a standby could not be stored: {}", StatementRunner.describe(ex));
				throw ex;
			}
		}

		private void accept(RequestTable.Listed row) {
			this.step = row.step();
			this.steppedAt = RequestResponder.this.lease.clock().nanoTime();
			if (this.step == RequestTable.firstStep(row.write())) {
				this.request = Objects.requireNonNull(row.content());
			}
			this.reply = (this.step < RequestTable.CONFIRMED) ? this.token : null;
			if (this.reply == null && this.part == null) {
				Thread responder = Thread.currentThread();
				this.part = CompletableFuture.supplyAsync(this::nextPart,
						(task) -> Threads.start(THREAD_NAME, null, task));
				this.part.whenComplete((bytes, failure) -> {
					if (failure != null) {
						this.failed = true;
						logger.warn("A request that a standby has passed on could not be answered", failure);
					}
					LockSupport.unpark(responder);
				});
			}
		}

		private byte @Nullable [] reply() {
			CompletableFuture<byte[]> next = this.part;
			if (this.reply == null && next != null) {
				if (next.isDone() && !next.isCompletedExceptionally()) {
					this.reply = next.join();
					this.part = null;
				}
				else if (RequestResponder.this.lease.clock().nanoTime() - this.steppedAt >= AT_WORK_NANOS) {
					this.reply = AT_WORK;
				}
			}
			return this.reply;
		}

		private byte[] nextPart() {
			InputStream rest = this.answer;
			if (rest == null) {
				rest = RequestResponder.this.operations.apply(this.request);
				this.answer = rest;
			}
			try {
				byte[] bytes = rest.readNBytes(RequestTable.PART_BYTES);
				byte[] part = new byte[1 + bytes.length];
				part[0] = (byte) ((bytes.length == RequestTable.PART_BYTES) ? 1 : 0);
				System.arraycopy(bytes, 0, part, 1, bytes.length);
				return part;
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

}
