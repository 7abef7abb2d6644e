package io.gobridge.mqtt.deduplication;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.function.LongPredicate;

import io.gobridge.mqtt.route.DeduplicationKeys;
import io.gobridge.mqtt.route.key.MessageKeys;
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
 * @param expiry as an alias, the key counts only if this accepts the expiry of its row
 */
record StoredKey(byte[] value, byte[] payload, DeduplicationKeys kind, boolean ambiguous, @Nullable StoredKey plain,
		LongPredicate expiry) {

	static final LongPredicate ANY_EXPIRY = (time) -> true;

	/** The order in which keys are inserted, so that two batches cannot deadlock. */
	static final Comparator<StoredKey> ORDER = Comparator.comparing(StoredKey::value, Arrays::compareUnsigned);

	/**
	 * Whether the rows have this key with this payload, either in the key's own row or in
	 * the extra row of {@link #withPayload()}.
	 */
	boolean isRecordedIn(Map<ByteBuffer, KeyTable.Row> rows) {
		KeyTable.Row row = rows.get(ByteBuffer.wrap(this.value));
		return row != null && (Arrays.equals(row.payload(), this.payload)
				|| rows.containsKey(ByteBuffer.wrap(withPayload().value())));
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
				(this.plain != null) ? this.plain.withPayload() : null, ANY_EXPIRY);
	}

}
