package io.gobridge.mqtt.inbox.queue;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * Before a discard or a replay, an operator counts the messages and gets a token with
 * which to confirm it. This class issues and checks those tokens. A token carries a
 * signature, so this class need not store the tokens. A token is valid only for the
 * selection that was counted, and only while this inbox is open.
 */
public final class DiscardTokens {

	private static final String ALGORITHM = "HmacSHA256";

	private static final int RADIX = 36;

	private static final int SIGNATURE_BYTES = 12;

	private byte @Nullable [] secret;

	public String issue(BacklogCount count) {
		BacklogSelection selection = count.selection();
		String numbers = Stream
			.of(count.messages(), selection.endSequence(), selection.endQueue(), count.complete() ? 1L : 0L)
			.map((number) -> Long.toString(number, RADIX))
			.collect(Collectors.joining("-"));
		TopicFilter filter = selection.topicFilter();
		byte[] signed = new FieldWriter(128).writeText(numbers)
			.writeText(selection.route())
			.writeText((filter != null) ? filter.value() : null)
			.writeText(Objects.toString(selection.olderThan(), null))
			.writeText(Objects.toString(selection.from(), null))
			.writeBoolean(selection.sparesHandled())
			.toByteArray();
		return numbers + "-" + HexFormat.of().formatHex(sign(signed), 0, SIGNATURE_BYTES);
	}

	/**
	 * The count that a token was issued for, or {@code null} if the token is not valid
	 * for this selection.
	 */
	public @Nullable BacklogCount redeem(String token, BacklogSelection selection) {
		if (!token.matches("([0-9a-z]{1,12}-){4}[0-9a-f]+")) {
			return null;
		}
		String[] parts = token.split("-", -1);
		BacklogCount count = new BacklogCount(Long.parseLong(parts[0], RADIX),
				selection.endingAt(Long.parseLong(parts[1], RADIX), Long.parseLong(parts[2], RADIX)), 0,
				parts[3].equals("1"));
		return issue(count).equals(token) ? count : null;
	}

	private byte[] sign(byte[] content) {
		try {
			Mac mac = Mac.getInstance(ALGORITHM);
			mac.init(new SecretKeySpec(secret(), ALGORITHM));
			return mac.doFinal(content);
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("The JVM lacks " + ALGORITHM, ex);
		}
	}

	/**
	 * The signing key, generated on first use so that the start does not wait for
	 * {@link SecureRandom}.
	 */
	private synchronized byte[] secret() {
		byte[] known = this.secret;
		if (known == null) {
			known = new byte[32];
			new SecureRandom().nextBytes(known);
			this.secret = known;
		}
		return known;
	}

}
