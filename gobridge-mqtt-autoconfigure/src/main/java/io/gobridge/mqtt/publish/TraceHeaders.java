package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import org.jspecify.annotations.Nullable;

/**
 * The trace headers of one message, as user properties. A trace must never prevent a
 * message from being published: anything that a broker or a receiver might refuse is left
 * out.
 */
final class TraceHeaders {

	/** The W3C header; its second part is the trace id. */
	static final String PARENT = "traceparent";

	static final String STATE = "tracestate";

	/**
	 * The most that this library accepts: with one more, the message would become a dead
	 * letter.
	 */
	private static final int MAX_USER_PROPERTIES = 128;

	/**
	 * The limit for one header; the W3C requires passing on 512, and 8192 for baggage.
	 */
	private static final int MAX_LENGTH = 8192;

	private static final int TRACE_BEGIN = 3;

	private static final int TRACE_LENGTH = 32;

	private static final int PARENT_LENGTH = 55;

	private final List<UserProperties.Entry> entries = new ArrayList<>(2);

	/**
	 * Adds a header, unless it cannot travel in a user property.
	 */
	void add(String name, String value) {
		if (isPlain(name) && isPlain(value)) {
			this.entries.add(new UserProperties.Entry(name, value));
		}
	}

	/**
	 * Adds the headers of a received message, if they are valid.
	 */
	void passOn(MqttDelivery received) {
		String parent = received.userProperties().first(PARENT);
		if (parent == null || !isParent(parent)) {
			return;
		}
		add(PARENT, parent);
		String state = received.userProperties().first(STATE);
		if (state != null) {
			add(STATE, state);
		}
	}

	boolean isEmpty() {
		return this.entries.isEmpty();
	}

	/**
	 * Adds the headers to the user properties set by the application. Those take
	 * precedence, except for the position in the same trace: an application that passes
	 * on the user properties of the message it handles must still become the parent of
	 * what follows.
	 * @param own the user properties set by the application
	 * @return the same, with the headers
	 */
	UserProperties addedTo(UserProperties own) {
		if (this.entries.isEmpty()) {
			return own;
		}
		String ownParent = own.first(PARENT);
		boolean otherTrace = ownParent != null
				&& !isSameTrace(ownParent, UserProperties.of(this.entries).first(PARENT));
		List<UserProperties.Entry> added = new ArrayList<>(this.entries.size());
		for (UserProperties.Entry entry : this.entries) {
			if (isW3c(entry) ? !otherTrace : own.first(entry.name()) == null) {
				added.add(entry);
			}
		}
		List<UserProperties.Entry> all = new ArrayList<>(own.size() + added.size());
		for (UserProperties.Entry entry : own) {
			if (added.stream().noneMatch((header) -> header.name().equals(entry.name()))) {
				all.add(entry);
			}
		}
		all.addAll(added);
		return (all.size() <= MAX_USER_PROPERTIES) ? UserProperties.of(all) : own;
	}

	private static boolean isW3c(UserProperties.Entry entry) {
		return entry.name().equals(PARENT) || entry.name().equals(STATE);
	}

	private static boolean isSameTrace(String own, @Nullable String parent) {
		return parent != null && isParent(own) && own.regionMatches(TRACE_BEGIN, parent, TRACE_BEGIN, TRACE_LENGTH);
	}

	/**
	 * Whether a value has the form {@code 00-<32 digits>-<16 digits>-<2 digits>}; later
	 * versions may append more.
	 */
	private static boolean isParent(String value) {
		if (value.length() < PARENT_LENGTH) {
			return false;
		}
		for (int i = 0; i < PARENT_LENGTH; i++) {
			char c = value.charAt(i);
			boolean dash = i == 2 || i == 35 || i == 52;
			if (dash ? c != '-' : (c < '0' || c > '9') && (c < 'a' || c > 'f')) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Brokers may close the connection over control characters and non-characters (MQTT
	 * 5, section 1.5.4). Surrogates are refused too, as trace headers do not need them.
	 */
	private static boolean isPlain(String text) {
		for (int i = 0; i < text.length(); i++) {
			char c = text.charAt(i);
			if (Character.isISOControl(c) || Character.isSurrogate(c) || c >= 0xFDD0 && c <= 0xFDEF || c >= 0xFFFE) {
				return false;
			}
		}
		return text.length() <= MAX_LENGTH;
	}

}
