/*
 * The table of routes and stranded backlogs, most urgent first.
 */

import { mayWrite, routePath } from "./access.js";
import { askToDiscard } from "./discard.js";
import { $, button, element, setNotice, setPill, setText, setTone, setVisible } from "./dom.js";
import { NAMES, NONE, ago, causeText, count, duration, plural, rate, simpleName, some, time } from "./format.js";
import { send } from "./http.js";
import { offerMatch } from "./match.js";
import { NOTABLE_LAG } from "./model.js";
import { createPlot, drawPlot } from "./plot.js";
import { hasTraffic, openRoute } from "./route.js";
import { askToMove } from "./stranded.js";
import { PagedTable, createRow } from "./table.js";
import { attempt } from "./toast.js";

const COLUMNS = [["Route", "name"], ["State", "state"], ["Rate", "number rate"], ["Backlog", "number backlog"],
	["Lag", "number"], ["Failed", "number"], ["Received", "number time"], ["Last 2 min", "trend"], ["Actions", "actions"]];

/** Why a key is held. */
const HOLD_CAUSES = {
	RETRY: "waiting for a retry",
	THROTTLED: "throttled, because its calls fail slowly",
	OUTAGE: "outage",
	INFERRED_OUTAGE: "inferred outage",
	UNTRIED: "not tried yet"
};

let showsSessions = false;

function toggle(route) {
	const [action, body, result] = (route.state === "RUNNING")
		? ["pause", { persist: true }, "paused, also across restarts"] : ["resume", undefined, "resumed"];
	return attempt(() => send("POST", routePath(route, action), body), `Route ${route.id} is ${result}.`);
}

function create(current) {
	return createRow(COLUMNS, [element("strong"), " ", element("code", "muted"), element("p", "detail")],
		[element("span", "pill")], [], [], [], [], [], [createPlot()], [
			button("Open", () => openRoute(current())),
			button("Move", () => askToMove(current())),
			button("Discard", () => askToDiscard(current()), "danger"),
			button("", () => toggle(current()))
		]);
}

/** The first few causes, each with one of its keys. */
function causesOf(heldKeys) {
	const causes = new Map();
	for (const { key, cause, exception } of heldKeys) {
		// The exception is a chain of classes, outermost first.
		const text = (HOLD_CAUSES[cause] ?? cause) + (exception ? ` (${simpleName(exception.split(/[, ]/)[0])})` : "");
		causes.set(text, causes.get(text) ?? `${key}: ${text}`);
	}
	return [...causes.values()].slice(0, 3).join("; ");
}

function describePause({ persistent, stored, since }) {
	const end = persistent ? "but not stored yet, so a restart would resume the route" : "until this process ends";
	return `Paused since ${time(since)}, ${stored ? "also across restarts" : end}`;
}

function detailOf({ blamedCauses, heldKeyCount, heldKeys, catchUp, lag, pause, sharingSuspended }) {
	return [
		pause && describePause(pause),
		sharingSuspended && `One transaction per message: ${sharingSuspended.explanation}`,
		heldKeyCount > 0 && `${plural(heldKeyCount, "key")} held, such as ${causesOf(heldKeys)}`,
		blamedCauses?.length > 0 && `Blamed on the messages: ${some(blamedCauses.map(({ cause }) => causeText(cause)))}`,
		catchUp > 0 && lag >= NOTABLE_LAG && `Catches up in ${duration(catchUp)}`
	].filter(Boolean).join(" · ");
}

function updateActions([open, move, discard, pause], route) {
	const writable = mayWrite("mqtt") && !route.isStale && !route.isVacant;
	setVisible(open, !route.isStale && !route.isVacant && (route.backlog != null || hasTraffic(route)));
	setVisible(move, writable && route.stranded && route.candidates.length > 0);
	setVisible(discard, writable && route.stranded);
	// A pause on a standby would not stop the instance that handles the messages.
	setVisible(pause, writable && (route.state === "PAUSED" || (route.state === "RUNNING" && !route.standby)));
	setText(pause, (route.state === "RUNNING") ? "Pause" : "Resume");
	for (const action of [open, move, discard, pause]) {
		action.ariaLabel = `${action.textContent} ${route.stranded ? "the backlog of" : "route"} ${route.id}`;
	}
}

function update(row, route) {
	const [name, state, perSecond, backlog, lag, failed, received, trend, actions] = row.cells;
	row.classList.toggle("stale", route.isStale);
	setText(name.children[0], showsSessions ? `${route.session} / ${route.id}` : route.id);
	setText(name.children[1], route.state ? some(route.topics) : "no such route");
	setNotice(name.children[2], detailOf(route));
	setPill(state.firstChild, route.label, route.tone);
	setText(perSecond, rate(route.rate));
	setText(backlog, count(route.backlog));
	setText(lag, duration(route.lag));
	[backlog, lag].forEach((cell) => setTone(cell, (route.lag >= NOTABLE_LAG) ? "warn" : null));
	setText(failed, count(route.failed));
	setText(received, route.lastReceivedAt ? (route.isStale ? time : ago)(route.lastReceivedAt) : NONE);
	received.title = route.lastReceivedAt ? `Last message at ${time(route.lastReceivedAt)}` : "";
	drawPlot(trend.firstChild, route.samples);
	updateActions(actions.children, route);
}

const table = new PagedTable($("routes"), {
	noun: "routes",
	pageSize: 10,
	columns: COLUMNS,
	textOf: ({ session, id, topics, label }) => `${session} ${id} ${topics.join(" ")} ${label}`,
	create,
	update
});

/** A lag that is not notable changes with every poll, and would shuffle the rows. */
function notableLag({ lag }) {
	return (lag >= NOTABLE_LAG) ? lag : 0;
}

export function showRoutes(routes, withSessions) {
	showsSessions = withSessions;
	offerMatch(routes);
	table.show([...routes].sort((first, second) => first.urgency - second.urgency
		|| notableLag(second) - notableLag(first) || NAMES.compare(first.key, second.key)),
	"No routes. To add a route, annotate a method with @MqttRoute.");
}

export function showRoutesUnavailable(text) {
	offerMatch([]);
	table.show([], text);
}
