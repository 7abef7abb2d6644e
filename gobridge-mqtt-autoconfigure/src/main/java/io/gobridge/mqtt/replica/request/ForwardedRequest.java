package io.gobridge.mqtt.replica.request;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.UnansweredRequestException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operator's request that a standby passes to the leader through a row of the
 * {@link RequestTable}. Standby and leader update that row alternately, in numbered
 * steps. A request that changes something runs only after the leader has claimed it and
 * the standby has confirmed the claim. Reading this stream returns the leader's answer,
 * which is fetched part by part. For one thread at a time, except for {@link #close}.
 */
final class ForwardedRequest extends InputStream {

	private static final Logger logger = LoggerFactory.getLogger(ForwardedRequest.class);

	private final RequestTable table;

	private final long leaseNumber;

	private final String leader;

	private final SessionClock clock;

	private final long id = UUID.randomUUID().getLeastSignificantBits();

	private final AtomicBoolean closed = new AtomicBoolean();

	/** The number of the last step that the standby has tried to write. */
	private int step;

	private InputStream part = InputStream.nullInputStream();

	private boolean more;

	ForwardedRequest(RequestTable table, LeaseRow lease, SessionClock clock) {
		this.table = table;
		this.leaseNumber = lease.number();
		this.leader = "the leader " + LogText.escaped(String.valueOf(lease.holder()));
		this.clock = clock;
	}

	/** Lets the leader run a request, and waits for the beginning of its answer. */
	void send(boolean write, byte[] request) throws UnansweredRequestException {
		if (request.length > RequestTable.MAX_REQUEST_BYTES) {
			throw new IllegalArgumentException("A standby passes on " + RequestTable.MAX_REQUEST_BYTES
					+ " bytes at most. Send the request directly to " + this.leader);
		}
		try {
			this.step = RequestTable.firstStep(write);
			if (!this.table.insert(this.id, this.leaseNumber, write, request)) {
				throw unanswered(RequestTable.MAX_ROWS + " such requests already wait for " + this.leader);
			}
			byte[] reply = awaitLeader(Lease.DURATION);
			take(write ? exchange(reply) : reply);
		}
		catch (SQLException ex) {
			throw unanswered(ex);
		}
	}

	private byte[] exchange(byte[] content) throws SQLException, UnansweredRequestException {
		// Count the step before writing it, since a statement that fails may still have
		// taken effect.
		this.step += 2;
		this.table.advance(this.id, this.step, content);
		return awaitLeader(RequestTable.LONGEST_STEP);
	}

	private void take(byte[] answer) {
		this.more = answer[0] == 1;
		this.part = new ByteArrayInputStream(answer, 1, answer.length - 1);
		if (!this.more) {
			close();
		}
	}

	/** Returns the content of the leader's next step. */
	private byte[] awaitLeader(Duration patience) throws SQLException, UnansweredRequestException {
		long deadline = this.clock.nanoTime() + patience.toNanos();
		Backoff pauses = RequestTable.pauses();
		while (true) {
			LockSupport.parkNanos(pauses.next().toNanos());
			RequestTable.Found row = this.table.read(this.id, this.step + 1);
			if (row == null || row.step() < this.step) {
				throw unanswered("the request is gone: " + this.leader
						+ " has failed to answer it, or the database has lost it");
			}
			byte[] content = row.content();
			// Ignore the claim of a leader that has lost the lease. If the standby
			// confirmed that claim, it could not tell whether the request has run.
			if (content != null && (row.step() > RequestTable.CLAIMED || row.currentLease() == this.leaseNumber)) {
				return content;
			}
			if (row.currentLease() != this.leaseNumber) {
				throw unanswered("the tenure of " + this.leader + " has ended");
			}
			if (this.clock.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
				throw unanswered(this.leader + " has not answered within " + patience.toSeconds() + " s");
			}
		}
	}

	private UnansweredRequestException unanswered(SQLException failure) {
		if (JdbcFailures.isMissingOrForbidden(failure)) {
			return unanswered(this.leader + " takes only direct requests, since " + RequestTable.TABLE
					+ " is missing or forbidden");
		}
		return unanswered(
				"the database has failed on the way to " + this.leader + ": " + LeaseCandidate.describe(failure));
	}

	private UnansweredRequestException unanswered(String why) {
		close();
		return new UnansweredRequestException(why, this.step >= RequestTable.CONFIRMED);
	}

	@Override
	public int read() throws IOException {
		return currentPart().read();
	}

	@Override
	public int read(byte[] buffer, int offset, int length) throws IOException {
		return currentPart().read(buffer, offset, length);
	}

	private InputStream currentPart() throws IOException {
		try {
			while (this.part.available() == 0 && this.more) {
				take(exchange(new byte[0]));
			}
			return this.part;
		}
		catch (SQLException ex) {
			throw unanswered(ex);
		}
	}

	/** Deletes the row without waiting, since an event loop may call this. */
	@Override
	public void close() {
		if (this.closed.compareAndSet(false, true)) {
			Threads.start(RequestResponder.THREAD_NAME, null, this::delete);
		}
	}

	private void delete() {
		try {
			this.table.delete(this.id);
		}
		catch (SQLException ex) {
			logger.debug("A request is left for the leader to delete: {}", StatementRunner.describe(ex));
		}
	}

}
