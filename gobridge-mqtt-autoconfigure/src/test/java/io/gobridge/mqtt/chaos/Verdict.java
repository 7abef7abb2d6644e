package io.gobridge.mqtt.chaos;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.broker.Noise;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.broker.TestClient;

/**
 * Whether the application handled and published in order, and nothing twice. Brokers have
 * ways of their own with both, so what counts is what passed on the line.
 *
 * @param handled what was handled, by all processes
 * @param exactlyOnce the positions in it from which no QoS 2 message may come twice any
 * more, or may again
 * @param traffic what others published and received
 * @param line what passed between application and broker
 */
record Verdict(List<Integer> handled, Map<Integer, Boolean> exactlyOnce, Traffic traffic, Noise line) {

	/**
	 * The QoS 2 messages that one process has handled twice, although the broker's
	 * packets say that it is one message. What was stored for later may be there twice,
	 * since the acknowledgement can be lost with the process that stored it.
	 */
	String repeated() {
		List<String> wrong = new ArrayList<>();
		Set<Integer> seen = new HashSet<>();
		boolean once = true;
		for (int i = 0; i < this.handled.size(); i++) {
			Boolean changed = this.exactlyOnce.get(i);
			if (changed != null) {
				once = changed;
				seen.clear();
			}
			int number = this.handled.get(i);
			String payload = Integer.toString(number);
			if (number > 0 && this.traffic.qos(number) == 2 && Kind.of(number) != Kind.LATER && !seen.add(number)
					&& once && this.line.begun(payload) < 2) {
				wrong.add("handled " + number + " twice:\n" + String.join("\n", this.line.story(payload)));
			}
		}
		return String.join("\n", wrong);
	}

	/**
	 * The messages of a topic that the application did not handle in the order in which
	 * they came, or did not send in the order in which they were stored.
	 */
	String disorder() {
		List<String> wrong = new ArrayList<>();
		Map<String, Noise.Span> came = this.line.spans(Direction.TO_CLIENT);
		Map<String, Integer> latest = new HashMap<>();
		for (int number : firstCopies()) {
			Integer before = latest.put(topic(number), number);
			if (before != null && span(came, before).first() > span(came, number).last()) {
				wrong.add("handled " + before + " before " + number);
			}
		}
		Map<String, Noise.Span> sent = this.line.spans(Direction.TO_BROKER);
		Map<String, Integer> newest = new HashMap<>();
		Set<Integer> seen = new HashSet<>();
		for (TestClient.Received message : this.traffic.received()) {
			int number = Integer.parseInt(message.payload());
			int other = newest.merge(message.topic(), number, Math::max);
			if (seen.add(number) && other > number && (span(sent, number).first() > span(sent, other).first()
					|| span(sent, number).last() > span(sent, other).last())) {
				wrong.add("published " + other + " before " + number);
			}
		}
		return String.join(", ", wrong);
	}

	/** How many messages the broker has sent after a later one of their topic. */
	long overtaken() {
		Map<String, Integer> newest = new HashMap<>();
		return firstCopies().stream()
			.filter((number) -> newest.merge(topic(number), Math.abs(number), Math::max) > Math.abs(number))
			.count();
	}

	private Collection<Integer> firstCopies() {
		return this.handled.stream()
			.filter((number) -> number < 0 || Kind.of(number).ordered)
			.collect(Collectors.toCollection(LinkedHashSet::new));
	}

	private String topic(int number) {
		return this.traffic.topics.getOrDefault(number, "?");
	}

	private static Noise.Span span(Map<String, Noise.Span> spans, int number) {
		return Objects.requireNonNull(spans.get(Integer.toString(number)));
	}

}
