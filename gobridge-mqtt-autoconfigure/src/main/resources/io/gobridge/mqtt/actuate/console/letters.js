/*
 * Lists the dead letters of one cause, and their topics.
 */

import { access, mayWrite } from "./access.js";
import { button, element } from "./dom.js";
import { NONE, ago, count, failureExcerpt, plural, shorten, time } from "./format.js";
import { getCounted } from "./http.js";
import { openLetter } from "./letter.js";
import { Listing } from "./listing.js";
import { askToDelete, askToRedrive } from "./runs.js";
import { createRow } from "./table.js";
import { TabbedDialog } from "./tabs.js";

const COLUMNS = [["Topic", "name"], ["Exception", "text excerpt"], ["Failed", "number time"], ["Actions", "actions"]];

const TOPIC_COLUMNS = [["Topic", "name"], ["Dead letters", "number count"], ["Actions", "actions"]];

/** The endpoint gives the largest ones, and no further pages. */
const MOST_TOPICS = 100;

/** The topic of a refused publish or a malformed packet may select others as a filter, or be none. */
function isLiteral(topic) {
	return Boolean(topic) && !/[+#]|^\$share\//.test(topic);
}

/** Asks about the part of a group that a topic filter selects, as it is now. */
async function askAboutPart(group, topicFilter, listing, ask) {
	const { groups: [part] } = await getCounted(`${access.mqttdeadletters.path}/summary`, { ...group.filter, topicFilter });
	if (!part) {
		await listing.reload();
		return false;
	}
	return ask({ ...part, title: group.title });
}

function letterListing(dialog, group) {
	const { path } = access.mqttdeadletters;
	const listing = new Listing(dialog, {
		label: "Messages",
		noun: "messages",
		columns: COLUMNS,
		exported: { path, parameters: group.filter, name: `dead-letters-${group.code.toLowerCase()}` },
		async fetchPage(range) {
			const page = await getCounted(path, { ...group.filter, ...range });
			return { ...page, items: page.deadLetters, total: page.matching };
		},
		keyOf: ({ id, lastRedrive }) => `${id} ${lastRedrive?.at}`,
		createRow: ({ id, topic, exceptionMessage, failedAt, lastRedrive }) => createRow(COLUMNS,
			[element("code", "", shorten(topic, 200)),
				lastRedrive && element("p", "detail", `Redrive failed ${ago(lastRedrive.at)}`)],
			[failureExcerpt(group.code, exceptionMessage ?? NONE)],
			[time(failedAt)],
			[button("Open", () => dialog.attempt(() => openLetter(id).finally(() => listing.reload())))])
	});
	if (mayWrite("mqttdeadletters")) {
		listing.addAction("Redrive all", (topicFilter) => askAboutPart(group, topicFilter, listing, askToRedrive));
		listing.addAction("Delete all", (topicFilter) => askAboutPart(group, topicFilter, listing, askToDelete), { className: "danger" });
	}
	return listing;
}

function topicListing(dialog, group, letters) {
	return new Listing(dialog, {
		label: "Topics",
		noun: "topics",
		columns: TOPIC_COLUMNS,
		async fetchPage({ topicFilter }) {
			const { topics, others } = await getCounted(`${access.mqttdeadletters.path}/topics`,
				{ ...group.filter, topicFilter, limit: MOST_TOPICS });
			return { items: topics, notice: (others > 0) ? `Topics that are not listed have ${plural(others, "dead letter")}.` : null };
		},
		keyOf: (entry) => `${entry.topic} ${entry.count}`,
		createRow: (entry) => createRow(TOPIC_COLUMNS, [element("code", "", shorten(entry.topic, 200))], [count(entry.count)],
			[isLiteral(entry.topic) && button("Show", () => dialog.show(letters, entry.topic))])
	});
}

export function openGroup(group) {
	const dialog = new TabbedDialog("Dead letters", group.title);
	const letters = letterListing(dialog, group);
	dialog.add(letters, topicListing(dialog, group, letters));
	dialog.show(letters);
}
