package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics.Shed;
import org.junit.jupiter.api.BeforeEach;

/**
 * Base class for tests with an inbox that also stores QoS 0 messages. A "live" route gets
 * them without the inbox, and queues at most four.
 */
public abstract class InboxQos0Fixture extends InboxRouterFixture {

	static final int SIZE = 1 << 20;

	/** The inbox settings that the next {@code deploy} or {@code start} uses. */
	public RouterSettings.Inbox settings;

	@BeforeEach
	void takeQos0() {
		this.settings = new RouterSettings.Inbox(true, SIZE, false, 0, false);
	}

	@Override
	RouterSettings.Inbox inboxSettings() {
		// The field is still null when the superclass's constructor calls this method.
		return (this.settings != null) ? this.settings : super.inboxSettings();
	}

	/** Delivers messages at QoS 0, without running the inbox or a handler yet. */
	public void receiveQos0(String topic, String... texts) {
		for (String text : texts) {
			epoch().accept(delivered(topic, text, 0), 0, NONE);
		}
	}

	long shed(Shed reason) {
		return this.router.statistics().shedCount(reason);
	}

	static String[] numbers(int count) {
		return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
	}

	static List<String> numbersOf(String route, int count) {
		return IntStream.range(0, count).mapToObj((number) -> route + ":" + number).toList();
	}

}
