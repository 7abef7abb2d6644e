package io.gobridge.mqtt.router.inbound;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MessageCopies}, which recognizes the copies of one message that
 * overlapping subscriptions cause. A filter's subscription identifier is its index in
 * {@code filters}.
 */
class MessageCopiesTests {

	private final MessageCopies copies = new MessageCopies();

	private List<TopicFilter> filters = Stream.of("a/1", "a/+", "a/#").map(TopicFilter::of).toList();

	private final List<String> handled = new ArrayList<>();

	@Test
	void equalMessagesAreHandledOnceEachWhileSubscriptionsComeAndGo() {
		Random random = new Random(75);
		List<Integer> subscribed = new ArrayList<>(List.of(0, 1, 2));
		List<String> published = new ArrayList<>();
		for (int step = 0; step < 5000; step++) {
			Integer filter = random.nextInt(3);
			if (random.nextInt(3) > 0) {
				String text = random.nextBoolean() ? "on" : "off";
				published.add(text);
				Collections.shuffle(subscribed, random);
				subscribed.forEach((identifier) -> arrive(text, 1, identifier));
			}
			else if (!subscribed.equals(List.of(filter))) {
				boolean added = !subscribed.remove(filter) && subscribed.add(filter);
				this.copies.subscriptionChanged(this.filters.get(filter), added);
			}
		}
		assertThat(this.handled).isEqualTo(published);
	}

	@Test
	void messageOfARemovedFilterIsNoCopyOfALaterOne() {
		this.filters = this.filters.subList(0, 2);
		// The SUBACK of the new filter and the UNSUBACK of the old one both overtake a
		// message that the broker has queued for the old filter.
		this.copies.subscriptionChanged(this.filters.get(1), true);
		this.copies.subscriptionChanged(this.filters.get(0), false);
		arrive("on", 1, 0);
		arrive("on", 1, 1);
		assertThat(this.handled).containsExactly("on", "on");
	}

	@Test
	void copiesNeedNotFollowEachOther() {
		IntStream.range(0, 3)
			.forEach((identifier) -> Stream.of("1", "2", "1").forEach((text) -> arrive(text, 1, identifier)));
		assertThat(this.handled).containsExactly("1", "2", "1");
		assertThat(this.copies.isExpecting()).isFalse();
	}

	@Test
	void copyAtQos0DoesNotStandForAReliableOne() {
		arrive("on", 0, 0);
		arrive("on", 1, 1);
		arrive("on", 2, 2);
		assertThat(this.handled).hasSize(2);
	}

	@Test
	void messagesOfTwoSharedSubscriptionsAreNoCopies() {
		this.filters = Stream.of("$share/g/a/1", "$share/g/a/+").map(TopicFilter::of).toList();
		arrive("on", 1, 0);
		arrive("on", 1, 1);
		assertThat(this.handled).hasSize(2);
	}

	@Test
	void oldestMessagesAreForgottenAtTheBound() {
		IntStream.range(0, 5000).forEach((number) -> arrive("m" + number, 1, 0));
		this.handled.clear();
		arrive("m4999", 1, 1);
		arrive("m0", 1, 1);
		assertThat(this.handled).containsExactly("m0");
	}

	private void arrive(String text, int qos, int identifier) {
		if (this.copies.arrived(RouterFixture.delivered("a/1", text, qos), new int[] { identifier }, this.filters)
			.assign("route", qos)) {
			this.handled.add(text);
		}
	}

}
