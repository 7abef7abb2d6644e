/*
 * The table of dead letters by cause, largest group first.
 */

import { mayWrite } from "./access.js";
import { $, button, element, setNotice, setText, setVisible } from "./dom.js";
import { NONE, ago, count, failureExcerpt, failureText, simpleName, time, words } from "./format.js";
import { openGroup } from "./letters.js";
import { unlistedDeadLetters } from "./limits.js";
import { askToDelete, askToRedrive } from "./runs.js";
import { PagedTable, createRow } from "./table.js";

const COLUMNS = [["Cause", "name"], ["Route", "text route"], ["Count", "number count"], ["First", "number time"],
	["Last", "number time"], ["Actions", "actions"]];

/** A store has one run at a time. */
let isRunning = false;

let isEmpty = false;

function create(current) {
	return createRow(COLUMNS, [element("strong"), " ", element("code", "muted"), element("p", "detail")], [], [], [], [], [
		button("Open", () => openGroup(current())),
		button("Redrive", () => askToRedrive(current())),
		button("Delete", () => askToDelete(current()), "danger")
	]);
}

function update(row, group) {
	const [name, route, size, first, last, actions] = row.cells;
	const { lastRedrive } = group;
	setText(name.children[0], words(group.code));
	setText(name.children[1], simpleName(group.exceptionClass));
	name.children[1].title = group.exceptionClass ?? "";
	setNotice(name.children[2], lastRedrive && `Redrive failed ${ago(lastRedrive.at)}. ${failureExcerpt(group.code, failureText(lastRedrive))}`);
	setText(route, group.place);
	setText(size, count(group.count));
	setText(first, time(group.first));
	setText(last, time(group.last));
	const [open, ...writes] = actions.children;
	for (const action of writes) {
		setVisible(action, mayWrite("mqttdeadletters"));
		action.ariaDisabled = String(isRunning);
		action.title = isRunning ? "Wait until the current redrive or deletion has ended" : "";
	}
	[open, ...writes].forEach((action) => action.ariaLabel = `${action.textContent}: ${group.title}`);
}

const table = new PagedTable($("causes"), {
	noun: "causes",
	pageSize: 10,
	columns: COLUMNS,
	textOf: ({ title, session, code, exceptionClass }) => `${title} ${session} ${code} ${exceptionClass ?? ""}`,
	create,
	update
});

export function showCauses(groups, hasRun) {
	const withSessions = new Set(groups.map(({ session }) => session)).size > 1;
	isEmpty = groups.length === 0;
	isRunning = hasRun;
	table.show(groups.map((group) => ({
		...group,
		key: JSON.stringify([group.session, group.route, group.code, group.exceptionClass]),
		place: ((withSessions || !group.route) ? `${group.session} / ` : "") + (group.route ?? NONE),
		title: [words(group.code), simpleName(group.exceptionClass), group.route ?? `session ${group.session}`].filter(Boolean).join(" · ")
	})));
	explainMissingCauses();
}

/** The sessions tell whether their dead letters can be listed, and may answer after the summary. */
export function explainMissingCauses() {
	if (isEmpty) {
		table.show([], unlistedDeadLetters() || "No dead letters.");
	}
}

export function showCausesUnavailable(text) {
	isEmpty = false;
	table.show([], text);
}
