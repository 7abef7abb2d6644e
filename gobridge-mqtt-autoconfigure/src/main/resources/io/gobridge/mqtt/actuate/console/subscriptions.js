/*
 * The table of subscriptions, those that the broker has not granted first.
 */

import { $, element, setNotice, setPill, setText } from "./dom.js";
import { NONE, duration, secondsOf, some, words } from "./format.js";
import { PagedTable, createRow } from "./table.js";

const COLUMNS = [["Topic filter", "name"], ["State", "state"], ["QoS", "number"], ["Granted", "number"], ["Routes", "text"]];

/** The tone of each state, most urgent first. */
const TONES = { REFUSED: "bad", WANTED: "warn", BEST_EFFORT: "warn", REMOVING: "calm", ACTIVE: "ok" };

const STATES = Object.keys(TONES);

/** Why a session in this state lists none. */
const EMPTY_TEXTS = { STANDBY: "A standby subscribes when it takes over.", UNKNOWN: "Unknown without the leader's figures." };

function detailOf({ state, reasonCode, reason, remaining }) {
	if (state === "REFUSED") {
		return [`Reason code 0x${reasonCode.toString(16).toUpperCase()}`, reason].filter(Boolean).join(": ");
	}
	return remaining && `Kept for another ${duration(secondsOf(remaining))}`;
}

function update(row, subscription) {
	const [name, state, qos, granted, routes] = row.cells;
	row.classList.toggle("stale", subscription.isStale);
	setText(name.firstChild, subscription.name);
	setNotice(name.lastChild, detailOf(subscription));
	setPill(state.firstChild, words(subscription.state), TONES[subscription.state]);
	setText(qos, String(subscription.qos ?? NONE));
	setText(granted, String(subscription.grantedQos ?? NONE));
	setText(routes, some(subscription.routes) || NONE);
}

const table = new PagedTable($("subscriptions"), {
	noun: "subscriptions",
	pageSize: 10,
	columns: COLUMNS,
	textOf: ({ name, state, routes }) => `${name} ${words(state)} ${routes.join(" ")}`,
	create: () => createRow(COLUMNS, [element("code"), element("p", "detail")], [element("span", "pill")]),
	update
});

export function showSubscriptions(sessions) {
	const subscriptions = sessions.flatMap(({ name, reconcile, isStale }) => [
		...reconcile.subscriptions,
		...reconcile.removing.map((removal) => ({ ...removal, state: "REMOVING", routes: [] }))
	].map((subscription) => ({
		...subscription,
		isStale,
		key: JSON.stringify([name, subscription.filter, subscription.state === "REMOVING"]),
		name: (sessions.length > 1) ? `${name}: ${subscription.filter}` : subscription.filter
	})));
	table.show(subscriptions.sort((first, second) => STATES.indexOf(first.state) - STATES.indexOf(second.state)),
		sessions.map(({ state }) => EMPTY_TEXTS[state]).find(Boolean) ?? "No subscriptions.");
}

export function showSubscriptionsUnavailable(text) {
	table.show([], text);
}
