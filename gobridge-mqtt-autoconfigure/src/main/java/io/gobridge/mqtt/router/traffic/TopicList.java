package io.gobridge.mqtt.router.traffic;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.MemoryBudget;

/**
 * The topics on which one route has received messages. No topic is ever evicted, since
 * the topics that have been silent longest are the ones that operators look for. The
 * monitor guards changes. Reading the list takes no lock, and so never delays arriving
 * messages.
 */
public final class TopicList {

	/**
	 * The estimated bytes of an entry, its node and slots in the map, and the object
	 * headers of its topic.
	 */
	private static final int OVERHEAD = 144;

	/** The heap that the topic lists of all the session's routes may still use. */
	private final MemoryBudget.Share room;

	private final Map<String, TopicActivity> topics = new ConcurrentHashMap<>();

	private long bytes;

	private long unlisted;

	private boolean closed;

	TopicList(MemoryBudget.Share room) {
		this.room = room;
	}

	synchronized void add(String topic, long receivedAt, boolean retained) {
		TopicActivity known = this.topics.get(topic);
		if (known != null) {
			boolean newest = receivedAt >= known.lastReceivedAt();
			// Reuses the string that is the map's key, so that the topic is in memory
			// only once.
			this.topics.put(topic, new TopicActivity(known.topic(), newest ? receivedAt : known.lastReceivedAt(),
					known.ordinal(), known.count() + 1, newest ? retained : known.retained()));
		}
		else if (!this.closed && reserve(OVERHEAD + 2L * topic.length())) {
			this.topics.put(topic, new TopicActivity(topic, receivedAt, this.topics.size(), 1, retained));
		}
		else {
			this.unlisted++;
		}
	}

	private boolean reserve(long weight) {
		if (this.room.free() < weight) {
			return false;
		}
		this.room.add(weight);
		this.bytes += weight;
		return true;
	}

	/** Returns the topics in no particular order. */
	public Stream<TopicActivity> stream() {
		return this.topics.values().stream();
	}

	/** How many messages came on topics for which there was no room. */
	public synchronized long unlisted() {
		return this.unlisted;
	}

	synchronized void close() {
		this.closed = true;
		this.topics.clear();
		this.room.add(-this.bytes);
		this.bytes = 0;
		this.unlisted = 0;
	}

}
