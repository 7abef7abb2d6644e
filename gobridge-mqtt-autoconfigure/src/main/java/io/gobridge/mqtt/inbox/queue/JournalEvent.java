package io.gobridge.mqtt.inbox.queue;

import java.nio.ByteBuffer;

/**
 * What the journal says about a record. An entry is the code of its event, the number of
 * a queue and a sequence number. The codes are stored, and must never change.
 */
enum JournalEvent {

	/**
	 * Voids all earlier events except {@link #FINISHED}. Those that still hold follow.
	 */
	RESTATED(0),

	/** A handler was called with it. */
	CALLED(1),

	/** A handler was called with it, and with no other suspect. */
	CALLED_ALONE(2),

	/** That call has ended. */
	RETURNED(3),

	/** It is settled. */
	FINISHED(4),

	/** It was in a handler when the process crashed. */
	SUSPECTED(5),

	/** The process crashed while it ran alone; one entry for each time. */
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

	/** A record, as one queue has it. */
	record Subject(long queue, long sequence) {

	}

}
