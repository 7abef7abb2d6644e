package io.gobridge.mqtt.sample.fleet;

import java.util.List;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/** The table in which the replicas insert a row each time they handle a message. */
@Component
class Messages {

	private final JdbcTemplate template;

	private final JdbcClient client;

	Messages(JdbcTemplate template, JdbcClient client) {
		this.template = template;
		this.client = client;
	}

	void insert(String topic, String replica, List<Long> numbers) {
		this.template.batchUpdate("insert into message (topic, number, replica) values (?, ?, ?)",
				numbers.stream().map((number) -> new Object[] { topic, number, replica }).toList());
	}

	/** Compares the rows of a topic with what was sent until now. */
	Count count(String topic, Publisher.Sent sent) {
		return this.client.sql("""
				select count(*), count(distinct number), count(distinct case when number <= :overdue then number end)
				from message where topic = :topic and number <= :sent""")
			.param("topic", topic)
			.param("sent", sent.last())
			.param("overdue", sent.overdue())
			.query((row, index) -> new Count(topic, sent.last(), row.getLong(1), sent.last() - row.getLong(2),
					row.getLong(1) - row.getLong(2), sent.overdue() - row.getLong(3)))
			.single();
	}

	List<Share> shares() {
		return this.client.sql("select topic, replica, count(*) as messages from message group by topic, replica")
			.query(Share.class)
			.list();
	}

	/**
	 * What became of the messages of a topic.
	 *
	 * @param topic the topic
	 * @param sent how many the broker has confirmed
	 * @param rows how many rows they have
	 * @param missing how many have no row, or none yet
	 * @param repeated how many rows are second copies
	 * @param lost how many of the missing ones are overdue
	 */
	record Count(String topic, long sent, long rows, long missing, long repeated, long lost) {

	}

	/**
	 * What one replica has handled of a topic.
	 *
	 * @param topic the topic
	 * @param replica the replica
	 * @param messages how many rows it has inserted
	 */
	record Share(String topic, String replica, long messages) {

	}

}
