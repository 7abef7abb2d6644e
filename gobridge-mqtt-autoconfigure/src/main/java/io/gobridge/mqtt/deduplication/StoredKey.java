package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;

import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.key.MessageKeys;
import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * A de-duplication key in the form in which the table stores it.
 *
 * @param value the primary key
 * @param payload the digest of the payload
 * @param kind the format of the value
 * @param ambiguous whether a stored row with this key only identifies the message if the
 * payload matches too
 * @param plain the {@linkplain MessageKeys.Key#plain() plain key} of a replayed message
 * @param arrival when the message was received, in epoch milliseconds
 * @param copyOnly whether a stored row with this key only counts if another message has
 * written it
 */
record StoredKey(byte[] value, byte[] payload, DeduplicationKeys kind, boolean ambiguous, @Nullable StoredKey plain,
		long arrival, boolean copyOnly) {

	/** The order in which keys are inserted, so that two batches cannot deadlock. */
	static final Comparator<StoredKey> ORDER = Comparator.comparing(StoredKey::value, Arrays::compareUnsigned);

	/**
	 * Judges the message by rows that have its key. Its payload may be in the key's own
	 * row, or in the extra row of {@link #withPayload()}.
	 */
	Verdict verdictIn(Map<ByteBuffer, KeyTable.Row> rows) {
		KeyTable.Row row = Objects.requireNonNull(rows.get(ByteBuffer.wrap(this.value)));
		if (!Arrays.equals(row.payload(), this.payload)) {
			row = rows.get(ByteBuffer.wrap(withPayload().value()));
		}
		if (row == null) {
			return Verdict.REUSED;
		}
		return KeyClaims.isOfOtherMessage(row.claim(), this.arrival) ? Verdict.COPY : Verdict.DUPLICATE;
	}

	/** The row by which later messages of the same transaction are judged. */
	KeyTable.Row row() {
		return new KeyTable.Row(this.payload, KeyClaims.ofRow(KeyClaims.newFinal(), this.arrival));
	}

	/**
	 * Returns this key as an alias that counts only if another message has stored it. For
	 * a redrive the payload must match too. Otherwise the redrive would commit under this
	 * key, and its repetition would not know that it has followed the replay.
	 */
	StoredKey onlyOfCopies(boolean redriven) {
		return new StoredKey(this.value, this.payload, this.kind, this.ambiguous || redriven, null, this.arrival, true);
	}

	/**
	 * Returns the extra key that is stored when a dead letter is redriven with a known
	 * key but another payload. It is derived from key and payload, and has the same kind
	 * as this key.
	 */
	StoredKey withPayload() {
		byte[] digest = MessageKeys.Key.digest(this.value, this.payload);
		byte[] second = (this.kind == DeduplicationKeys.SORTED) ? SortedKeyFormat.beside(this.value, digest) : digest;
		return new StoredKey(second, this.payload, this.kind, false,
				(this.plain != null) ? this.plain.withPayload() : null, this.arrival, false);
	}

}
