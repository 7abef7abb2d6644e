package io.gobridge.mqtt.inbox.queue;

import java.nio.ByteBuffer;

/**
 * The events in the journal of an inbox. An entry is the code of its event, the number of
 * a queue and the sequence number of a message. A suspect is a message that was in a
 * handler when the process crashed. The codes are stored, and must never change.
 */
enum JournalEvent {

	/**
	 * Cancels all earlier events except {@link #FINISHED}. This event is written when a
	 * new journal file is begun, and the events that still apply are repeated after it.
	 */
	RESTATED(0),

	/** A handler was called with the message. */
	CALLED(1),

	/** A handler was called with the message while no other suspect was running. */
	CALLED_ALONE(2),

	/** The handler's call with the message has ended. */
	RETURNED(3),

	/**
	 * The message is settled. If it is kept but left out of replays, an entry with the
	 * negated number of the queue comes first, which releases without a retention ignore.
	 */
	FINISHED(4),

	/** The message was in a handler when the process crashed. */
	SUSPECTED(5),

	/**
	 * The process crashed while the message was the only running suspect. There is one
	 * entry for each crash.
	 */
	CRASHED_ALONE(6);

	static final int ENTRY_BYTES = 17;

	private static final JournalEvent[] ALL = values();

	private final byte code;

	JournalEvent(int code) {
		this.code = (byte) code;
	}

	void write(ByteBuffer chunk, long queue, long sequence) {
		chunk.put(this.code).putLong(queue).putLong(sequence);
	}

	static JournalEvent ofCode(byte code) {
		for (JournalEvent event : ALL) {
			if (event.code == code) {
				return event;
			}
		}
		throw new IllegalArgumentException("Unknown event in the journal of the inbox: " + code);
	}

	/** Identifies the message that an event is about, in one queue. */
	record Subject(long queue, long sequence) {

	}

}
