package io.gobridge.mqtt.router.settlement;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether two packets carry the same message. Neither a packet identifier nor a
 * hash does: identifiers are reused, some brokers give a message another one when they
 * redeliver it, and hashes collide. What a broker may change on the way is left out: DUP,
 * the expiry, and subscription identifiers.
 */
public final class Fingerprint {

	private Fingerprint() {
	}

	/**
	 * A digest of a message.
	 */
	public static ByteBuffer of(MqttDelivery message) {
		MessageDigest digest = sha256();
		add(digest, message.topic());
		add(digest, message.payload());
		add(digest, message.contentType());
		add(digest, message.responseTopic());
		add(digest, message.correlationData());
		message.userProperties().forEach((property) -> {
			add(digest, property.name());
			add(digest, property.value());
		});
		return ByteBuffer.wrap(digest.digest());
	}

	private static void add(MessageDigest digest, @Nullable String text) {
		add(digest, (text != null) ? text.getBytes(StandardCharsets.UTF_8) : null);
	}

	/** With its length, so that two texts do not run into one another. */
	private static void add(MessageDigest digest, byte @Nullable [] bytes) {
		digest.update(ByteBuffer.allocate(Integer.BYTES).putInt((bytes != null) ? bytes.length : -1).flip());
		if (bytes != null) {
			digest.update(bytes);
		}
	}

	private static MessageDigest sha256() {
		try {
			return MessageDigest.getInstance("SHA-256");
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException("Every Java has SHA-256", ex);
		}
	}

}
