package io.gobridge.mqtt.replica.request;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.Supplier;

import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.store.UnansweredRequestException;
import org.jspecify.annotations.Nullable;

/**
 * Carries operators' requests between the replicas of one session: it asks the leader
 * while this replica stands by, and answers standbys while it leads. Thread-safe.
 */
public final class RequestRelay {

	/**
	 * The prefix of the answer to {@link #errorRequest()}. Without an error, the answer
	 * is empty.
	 */
	private static final String ERROR = "error:";

	private final LeaseCandidate candidate;

	private volatile Supplier<@Nullable String> lastError = () -> null;

	public RequestRelay(LeaseCandidate candidate) {
		this.candidate = candidate;
	}

	/**
	 * Sets the function that runs the requests of standbys. Applies to leases that this
	 * replica takes from now on.
	 */
	public void answerWith(Function<byte[], InputStream> operations) {
		this.candidate.pollRequestsWith((lease) -> new RequestResponder(lease,
				(request) -> Arrays.equals(request, errorRequest()) ? writeError() : operations.apply(request)));
	}

	/**
	 * Lets standbys ask for this replica's last error. That works even if the application
	 * has no web endpoints, and so answers no other requests. Called before
	 * {@link #answerWith}.
	 */
	public void shareLastError(Supplier<@Nullable String> lastError) {
		this.lastError = lastError;
		answerWith((request) -> {
			throw new IllegalStateException("This replica has no web endpoints");
		});
	}

	private InputStream writeError() {
		String error = this.lastError.get();
		return new ByteArrayInputStream(((error != null) ? ERROR + error : "").getBytes(StandardCharsets.UTF_8));
	}

	/** Returns the request for the leader's last error. */
	public static byte[] errorRequest() {
		return "{\"format\":2}".getBytes(StandardCharsets.UTF_8);
	}

	/**
	 * Reads the leader's answer to {@link #errorRequest()}. Returns {@code null} if the
	 * answer names no error.
	 */
	public static @Nullable String readError(InputStream answer) throws IOException {
		String text = new String(answer.readAllBytes(), StandardCharsets.UTF_8);
		return text.startsWith(ERROR) ? text.substring(ERROR.length()) : null;
	}

	/**
	 * Lets the leader run a request, at most once. Blocks.
	 * @param write whether the request may change something
	 * @return the answer, which has to be closed
	 * @throws IllegalArgumentException if the request is too large
	 */
	public InputStream askLeader(boolean write, byte[] request) throws UnansweredRequestException {
		try {
			LeaseRow row = this.candidate.read();
			if (row.holder() == null || this.candidate.holder().equals(row.holder())) {
				throw new UnansweredRequestException("there is no leader yet", false);
			}
			RequestTable table = new RequestTable(this.candidate.dataSource(), this.candidate.identity());
			ForwardedRequest forwarded = new ForwardedRequest(table, row, this.candidate.clock());
			forwarded.send(write, request);
			return forwarded;
		}
		catch (SQLException ex) {
			throw new UnansweredRequestException("the database has failed: " + LeaseCandidate.describe(ex), false);
		}
	}

}
