package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a large number of messages that wait in the inbox behind failing messages of
 * their topics, while another topic keeps flowing. {@code -Dhold.messages} sets their
 * number.
 */
@Tag("slow")
class HeldBacklogTests extends KeyHoldFixture {

	private static final Logger logger = LoggerFactory.getLogger(HeldBacklogTests.class);

	private static final int MESSAGES = Integer.getInteger("hold.messages", 10_000);

	private final Map<String, Integer> last = new HashMap<>();

	private int live;

	private int drained;

	private int misordered;

	/**
	 * How many held messages had been handled when the last message on the topic "live"
	 * was handled.
	 */
	private int drainedBeforeLive;

	@Override
	public long maxSize() {
		return 1 << 30;
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 1000 })
	void backlogSurvivesACrashAndDrainsBesideLiveTraffic(int keys) throws IOException {
		this.window = 1024;
		deploy(deciding("route", this::handle));
		long began = System.nanoTime();
		for (int i = 0; i < MESSAGES; i++) {
			this.failing.add("bad/" + i % keys);
			receive("bad/" + i % keys, i + " ".repeat(200));
			receive("live", Integer.toString(i));
			if (i % 250 == 0) {
				work();
				// Keep these copy-on-write lists short, or each acknowledgement would get
				// slower.
				this.connection.written.clear();
				this.connection.attempts.clear();
			}
			if (i % 5000 == 0) {
				settle();
			}
		}
		settle();
		long held = System.nanoTime();
		assertThat(this.live).isEqualTo(MESSAGES);
		assertThat(reported(Reason.HOLD_LIMIT)).isEmpty();
		assertThat(Files.size(inbox().resolve("progress-0"))).isLessThan(2L * MESSAGES);

		crash();
		deploy(deciding("route", this::handle));
		assertThat(backlog("route").messages()).isEqualTo(MESSAGES);
		long restarted = System.nanoTime();

		this.failing.clear();
		List.copyOf(this.holds.values()).forEach((hold) -> hold.resume());
		work();
		assertThat(this.drained).isEqualTo(MESSAGES);
		assertThat(this.live).isEqualTo(MESSAGES + 1);
		assertThat(this.drainedBeforeLive).isLessThan(MESSAGES / 2 + this.window);
		assertThat(this.misordered).isZero();
		logger.info("{} messages of {} keys: held in {} ms, restarted in {} ms, drained in {} ms", MESSAGES, keys,
				(held - began) / 1_000_000, (restarted - held) / 1_000_000,
				(System.nanoTime() - restarted) / 1_000_000);
	}

	private void handle(RoutedDelivery delivery) {
		String topic = delivery.delivery().topic();
		if (this.failing.contains(topic)) {
			hold(delivery);
			return;
		}
		int number = Integer.parseInt(text(delivery));
		if (number <= this.last.getOrDefault(topic, -1)) {
			this.misordered++;
		}
		this.last.put(topic, number);
		if (topic.equals("live")) {
			this.live++;
			this.drainedBeforeLive = this.drained;
		}
		else if (++this.drained == MESSAGES / 2) {
			receive("live", Integer.toString(MESSAGES));
		}
		delivery.acknowledge();
	}

}
