package io.gobridge.mqtt.chaos;

import java.util.List;

/**
 * What the application does with a message. Each number is published once, on the topic
 * and at the QoS that follow from it.
 */
enum Kind {

	/** Handled at once. */
	PLAIN(true),

	/** Some fail once, some always. */
	FAILING(true),

	/** Handled together with others. */
	BATCH(true),

	/** Some are left to the broker once. */
	LEFT(true),

	/** Some are handled later. */
	LATER(false),

	/** Settled by a future. */
	ASYNC(false);

	/** So many topics there are. */
	static final int TOPICS = 20;

	/** Whether the first copies are handled in the order in which they were published. */
	final boolean ordered;

	Kind(boolean ordered) {
		this.ordered = ordered;
	}

	static Kind of(int number) {
		int topic = number % TOPICS;
		return (topic < 12) ? PLAIN
				: (topic < 14) ? FAILING : (topic < 16) ? BATCH : (topic < 17) ? LEFT : (topic < 18) ? LATER : ASYNC;
	}

	static String topic(int number) {
		return "in/" + of(number).name().toLowerCase() + "/" + number % TOPICS;
	}

	static int qos(int number) {
		return 1 + number % 2;
	}

	/**
	 * Nobody promises a QoS 0 message, but it has its place in the order of its topic.
	 */
	static int mixedQos(int number) {
		return (number / TOPICS % 7 == 2) ? 0 : qos(number);
	}

	/** Whether a message never returns to the broker, where it could expire. */
	static boolean mayExpire(int number) {
		return number > 0 && mixedQos(number) > 0 && List.of(PLAIN, BATCH, ASYNC).contains(of(number));
	}

	/** How often the handler fails before it succeeds. */
	static int failures(int number) {
		int round = number / TOPICS;
		return switch (of(number)) {
			case FAILING -> (round % 10 == 3) ? Integer.MAX_VALUE : (round % 10 == 6) ? 1 : 0;
			case LEFT -> (round % 400 == 7) ? 2 : 0;
			case LATER -> (round % 40 == 9) ? 2 : 0;
			default -> 0;
		};
	}

}
