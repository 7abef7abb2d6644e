/*
 * What arrives on a route: its recent messages, and its topics with the longest silence first.
 */

import { routePath } from "./access.js";
import { Dialog } from "./dialog.js";
import { button, element, pill, setText } from "./dom.js";
import { NONE, bytes, count, duration, plural, secondsSince, sentence, shorten, time } from "./format.js";
import { get } from "./http.js";
import { Listing } from "./listing.js";
import { factList, payloadView } from "./message.js";
import { createRow } from "./table.js";

const MESSAGE_COLUMNS = [["Topic", "name"], ["Outcome", "state"], ["Payload", "text sample"], ["QoS", "number small"],
	["Size", "number small"], ["Received", "number time"], ["Actions", "actions"]];

const TOPIC_COLUMNS = [["Topic", "name"], ["Silent for", "number count"], ["Last message", "number time"], ["Messages", "number"],
	["Actions", "actions"]];

/** The label and tone of each outcome. */
const OUTCOMES = {
	PENDING: ["Pending", "calm"],
	RETRYING: ["Retrying", "warn"],
	HANDLED: ["Handled", "ok"],
	DUPLICATE: ["Duplicate", "calm"],
	SKIPPED: ["Skipped", "warn"],
	DEAD_LETTERED: ["Dead letter", "bad"],
	RETRY_LATER: ["Retry later", "warn"],
	DROPPED: ["Dropped", "bad"],
	DISCARDED: ["Discarded", "bad"],
	LEFT: ["Left", "warn"]
};

function outcomeOf({ outcome }) {
	return OUTCOMES[outcome] ?? [outcome, "calm"];
}

function openMessage(route, message, values) {
	new Dialog("Recent message", message.topic, "medium").body.append(
		payloadView({ ...message, payloadCut: message.payloadTruncated }, values),
		factList(message, [["Outcome", outcomeOf(message)[0]], ["Route", `${route.session} / ${route.id}`]]));
}

export function recentListing(dialog, route) {
	return new Listing(dialog, {
		label: "Recent messages",
		noun: "recent messages",
		livePages: 1,
		columns: MESSAGE_COLUMNS,
		async fetchPage({ topicFilter, ...range }) {
			const page = await get(routePath(route, "recent"), { ...range, topic: topicFilter });
			return { ...page, items: page.messages, notice: page.values.shown ? null : `Payloads are masked. ${page.values.remedy}` };
		},
		keyOf: ({ id, receivedAt, outcome, payload }) => `${id} ${receivedAt} ${outcome} ${payload != null}`,
		createRow: (message, { values }) => createRow(MESSAGE_COLUMNS,
			[element("code", "", shorten(message.topic, 200))],
			[pill(...outcomeOf(message))],
			[(values.shown && message.payload != null) ? element("code", "", shorten(message.payload, 120)) : NONE],
			[String(message.qos)], [bytes(message.payloadSize)], [time(message.receivedAt)],
			[button("Open", () => openMessage(route, message, values))])
	});
}

function describeGap({ unlisted, remedy }) {
	return `${plural(unlisted, "message")} came on topics that are not listed. ${sentence(remedy)}`;
}

export function topicListing(dialog, route, recent) {
	return new Listing(dialog, {
		label: "Topics",
		noun: "topics",
		livePages: Infinity,
		columns: TOPIC_COLUMNS,
		async fetchPage({ topicFilter, ...range }) {
			const page = await get(routePath(route, "topics"), { ...range, topic: topicFilter });
			return { items: page.topics, next: page.next, total: page.matching, note: page.since && `since ${time(page.since)}`,
				notice: page.full ? describeGap(page) : null, tone: "warn" };
		},
		keyOf: (entry) => `${entry.topic} ${entry.retained}`,
		createRow: (entry) => createRow(TOPIC_COLUMNS,
			[element("code", "", shorten(entry.topic, 200)),
				entry.retained && element("p", "detail", "Retained: the device may have sent this message much earlier")],
			[], [], [], [button("Show", () => dialog.show(recent, entry.topic))]),
		updateRow: (row, entry) => [duration(secondsSince(entry.lastReceivedAt)), time(entry.lastReceivedAt), count(entry.count)]
			.forEach((text, index) => setText(row.cells[index + 1], text))
	});
}
