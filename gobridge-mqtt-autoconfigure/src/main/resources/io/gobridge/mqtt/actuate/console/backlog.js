/*
 * Lists the backlog of a route, and opens or skips one of its messages.
 */

import { mayWrite, routePath } from "./access.js";
import { Dialog, confirmAction } from "./dialog.js";
import { askToDiscard } from "./discard.js";
import { button, element } from "./dom.js";
import { bytes, duration, secondsSince, sentence, shorten, time } from "./format.js";
import { get, send } from "./http.js";
import { Listing } from "./listing.js";
import { factList, moment, payloadView } from "./message.js";
import { keepsDeadLetters } from "./model.js";
import { askToDeadLetter, askToMove } from "./stranded.js";
import { createRow } from "./table.js";

const COLUMNS = [["Topic", "name"], ["Payload", "text excerpt"], ["Received", "number time"], ["Actions", "actions"]];

const INTERRUPTION = "Its handler is interrupted, and may have done a part of its work.";

function confirmSkip(route, id, subtitle, content) {
	return confirmAction({
		title: "Skip 1 message?",
		subtitle,
		content,
		label: "Skip 1",
		className: "primary danger",
		action: () => send("POST", routePath(route, "skip"), { message: id }).then(() => "The message is a dead letter.")
	});
}

function askToSkip(route, message) {
	return confirmSkip(route, message.id, message.topic,
		["It leaves the backlog and becomes a dead letter, which you can redrive later.", ...message.runningSince ? [INTERRUPTION] : []]);
}

/** The message that a problem names may be a dead letter already, whose redrive hangs. */
export function askToSkipStuck({ session, problem, skip: { route, message } }) {
	return confirmSkip({ session, id: route }, message, `${session} / ${route}`,
		[sentence(problem), "The message is kept as a dead letter, which you can redrive later.", INTERRUPTION]);
}

export function maySkip({ session }) {
	return mayWrite("mqtt") && keepsDeadLetters(session);
}

function openMessage(route, message, values) {
	const dialog = new Dialog("Waiting message", message.topic, "medium");
	dialog.body.append(payloadView(message, values),
		factList(message, [["Route", `${route.session} / ${route.id}`], ["In a handler since", moment(message.runningSince)]]));
	if (maySkip(route)) {
		dialog.addButton("Skip", async () => await askToSkip(route, message) && dialog.close(), "danger");
	}
	return dialog.closed;
}

function createMessageRow(listing, route, message, values) {
	const { topic, runningSince, payload, payloadSize, receivedAt } = message;
	const thenReload = (ask) => () => ask(route, message, values).then(() => listing.reload());
	return createRow(COLUMNS,
		[element("code", "", shorten(topic, 200)),
			runningSince && element("p", "detail", `In a handler for ${duration(secondsSince(runningSince))}`)],
		[values.shown ? element("code", "", shorten(payload ?? "", 120)) : bytes(payloadSize)],
		[time(receivedAt)],
		[button("Open", thenReload(openMessage)), maySkip(route) && button("Skip", thenReload(askToSkip), "danger")]);
}

function addWrites(listing, route) {
	if (route.stranded && route.candidates.length > 0) {
		listing.addAction("Move", () => askToMove(route), { takesAll: true });
	}
	if (route.stranded && keepsDeadLetters(route.session)) {
		listing.addAction("Make dead letters", () => askToDeadLetter(route), { takesAll: true });
	}
	// Handled messages are not listed, but can be discarded.
	listing.addAction("Discard", (topicFilter) => askToDiscard(route, topicFilter),
		{ className: "danger", needsItems: !route.retention });
}

export function backlogListing(dialog, listedRoute) {
	const route = { ...listedRoute };
	const path = routePath(route, "backlog");
	const listing = new Listing(dialog, {
		label: "Backlog",
		noun: "messages",
		columns: COLUMNS,
		exported: { path, name: `backlog-${route.id}` },
		async fetchPage(range) {
			const page = await get(path, range);
			route.backlog = page.backlog;
			return { ...page, items: page.messages, total: range.topicFilter ? null : page.backlog };
		},
		keyOf: ({ id, runningSince }) => `${id} ${runningSince}`,
		createRow: (message, { values }) => createMessageRow(listing, route, message, values)
	});
	if (mayWrite("mqtt")) {
		addWrites(listing, route);
	}
	return listing;
}
