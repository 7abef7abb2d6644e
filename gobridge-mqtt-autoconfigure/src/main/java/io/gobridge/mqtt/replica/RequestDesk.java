package io.gobridge.mqtt.replica;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.store.BrokerSchema;

/**
 * The leader's side of the {@link RequestTable}, for one tenure. It sleeps while the
 * table is empty, and the next {@link Renewal} finds out when it no longer is. One thread
 * makes all statements, so requests never take more than one connection from the inbox.
 */
final class RequestDesk {

	static final String THREADS = "gobridge-mqtt-requests";

	private static final Logger logger = LoggerFactory.getLogger(RequestDesk.class);

	private final Lease lease;

	private final RequestTable table;

	private final BrokerSchema schema;

	private final Function<byte[], InputStream> operations;

	private final AtomicReference<State> state = new AtomicReference<>(State.UNSURE);

	/** The rows of the last look, by their id. For the thread that is awake. */
	private final Map<Long, Exchange> exchanges = new HashMap<>();

	RequestDesk(Lease lease, BrokerSchema schema, Function<byte[], InputStream> operations) {
		this.lease = lease;
		this.table = new RequestTable(lease.source, lease.identity);
		this.schema = schema;
		this.operations = operations;
	}

	/** Whether the next renewal has to look out for requests. */
	boolean isAsleep() {
		return this.state.get() == State.ASLEEP;
	}

	/**
	 * A renewal has met a request, or has failed, which the table may have caused.
	 * @return whether it was asleep
	 */
	boolean alert() {
		return this.state.compareAndSet(State.ASLEEP, State.UNSURE);
	}

	/** The database has answered a renewal. */
	void wakeIfUnsure() {
		if (this.schema.isKnown() && !this.schema.isMissing() && this.state.compareAndSet(State.UNSURE, State.AWAKE)) {
			Threads.daemon(THREADS, null, this::serve).start();
		}
	}

	private void serve() {
		State next = State.UNSURE;
		try {
			Backoff pauses = RequestTable.pauses();
			// It stays for the next request of the same caller, unless there was none.
			long sleepAt = this.lease.clock.nanoTime();
			while (!this.lease.isOver()) {
				if (look()) {
					pauses.reset();
				}
				long now = this.lease.clock.nanoTime();
				if (!this.exchanges.isEmpty()) {
					sleepAt = now + Lease.BEAT.toNanos();
				}
				else if (now - sleepAt >= 0) {
					next = State.ASLEEP;
					return;
				}
				LockSupport.parkNanos(pauses.next().toNanos());
			}
		}
		catch (SQLException ex) {
			if (BrokerSchema.isMissingOrForbidden(ex)) {
				next = State.CLOSED;
				logger.warn(
						"This leader answers only direct requests, since it cannot use GOBRIDGE_OPERATOR_REQUEST: "
								+ "{}. Run R__gobridge_007.sql, grant access to that table, and restart",
						DirectConnection.describe(ex));
			}
			else {
				logger.debug("Requests are answered after the next renewal: {}", DirectConnection.describe(ex));
			}
		}
		finally {
			this.state.set(next);
		}
	}

	/** Returns whether any request has advanced. */
	private boolean look() throws SQLException {
		List<RequestTable.Listed> rows = this.table.list();
		Set<Long> ids = rows.stream().map(RequestTable.Listed::id).collect(Collectors.toSet());
		this.exchanges.keySet().retainAll(ids);
		boolean advanced = false;
		for (RequestTable.Listed row : rows) {
			advanced |= this.exchanges.computeIfAbsent(row.id(), Exchange::new).serve(row);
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

	/** What this leader remembers of one row. */
	private final class Exchange {

		private final long id;

		private final byte[] token = UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII);

		/** The standby's last step that was acted on. It only rises. */
		private int step = -2;

		private long steppedAt = RequestDesk.this.lease.clock.nanoTime();

		private byte[] request = {};

		/** The content of the step after that. */
		private CompletableFuture<byte[]> reply = new CompletableFuture<>();

		private volatile @Nullable InputStream answer;

		Exchange(long id) {
			this.id = id;
		}

		boolean serve(RequestTable.Listed row) throws SQLException {
			Lease lease = RequestDesk.this.lease;
			RequestTable table = RequestDesk.this.table;
			if (lease.clock.nanoTime() - this.steppedAt > RequestTable.LONGEST_STEP.toNanos()
					|| this.reply.isCompletedExceptionally()) {
				table.delete(this.id);
				return false;
			}
			if (row.step() == this.step + 2 && row.leaseNumber() == lease.number()) {
				RequestTable.Found found = table.read(this.id, row.step());
				byte[] content = (found != null) ? found.content() : null;
				if (content != null && lease.isConfirmed()
						&& (row.step() != RequestTable.CONFIRMED || Arrays.equals(content, this.token))) {
					accept(row.step(), content);
				}
			}
			if (row.step() != this.step || !this.reply.isDone() || this.reply.isCompletedExceptionally()) {
				return false;
			}
			try {
				return table.advance(this.id, this.step + 1, this.reply.join());
			}
			catch (SQLException ex) {
				// The database may refuse just this one, which must not hold up the
				// others.
				this.reply = CompletableFuture.failedFuture(ex);
				logger.warn("The answer to a standby could not be stored: {}", DirectConnection.describe(ex));
				throw ex;
			}
		}

		private void accept(int step, byte[] content) {
			this.step = step;
			this.steppedAt = RequestDesk.this.lease.clock.nanoTime();
			if (step < RequestTable.CONFIRMED) {
				this.request = content;
				this.reply = CompletableFuture.completedFuture(this.token);
				return;
			}
			Thread desk = Thread.currentThread();
			this.reply = CompletableFuture.supplyAsync(this::nextPart,
					(task) -> Threads.daemon(THREADS, null, task).start());
			this.reply.whenComplete((part, failure) -> {
				if (failure != null) {
					logger.warn("A request that a standby has passed on could not be answered", failure);
				}
				LockSupport.unpark(desk);
			});
		}

		private byte[] nextPart() {
			InputStream rest = this.answer;
			if (rest == null) {
				rest = RequestDesk.this.operations.apply(this.request);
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
