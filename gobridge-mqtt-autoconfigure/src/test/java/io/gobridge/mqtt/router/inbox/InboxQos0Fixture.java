package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics.Shed;
import org.junit.jupiter.api.BeforeEach;

/** A stepped router whose inbox takes QoS 0. A lane holds four live messages. */
public abstract class InboxQos0Fixture extends InboxRouterFixture {

	static final int SIZE = 1 << 20;

	/** The settings of the next deployment. */
	public RouterSettings.Inbox settings;

	@BeforeEach
	void takeQos0() {
		this.settings = new RouterSettings.Inbox(true, SIZE, false, 0, false, false);
	}

	@Override
	RouterSettings.Inbox inboxSettings() {
		// The constructor of the superclass asks too.
		return (this.settings != null) ? this.settings : super.inboxSettings();
	}

	/** Messages arrive at QoS 0, and nothing runs yet. */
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
