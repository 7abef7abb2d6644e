/*
 * The way of the readings into the database: how many were sent, wait in the inbox, were
 * stored and were duplicates, and the button that causes an outage.
 */

import { node } from "./chart.js";
import { $, count, get, notice, reason, say, send, seconds, serverTime } from "./page.js";

/** The backlog is drawn for so long. */
const SPAN = 120_000;

/** The top of the chart, unless a backlog is larger: a single message is no peak. */
const LOWEST_TOP = 30;

const backlogs = [];

let up;

let changing = false;

/** Why the database was not stopped or started. */
let refusal;

function show(status) {
	up = status.up;
	$("database-state").dataset.tone = up ? "ok" : "bad";
	say($("database-state"), up ? "up" : "down");
	say($("database-switch"), up ? "Stop the database" : "Start the database");
	say($("sent"), count(status.sent));
	say($("sent-note"), status.resent === null ? "no simulator" : `${count(status.resent)} of them twice`);
	say($("stored"), count(status.stored));
	say($("stored-note"), status.rows > status.stored ? `${count(status.rows)} with earlier runs` : "rows in the table");
	notice($("database-notice"), refusal);
}

export async function showDatabase() {
	try {
		const before = up;
		const status = await get("database");
		// The button may have been pressed in the meantime.
		if (up === before) {
			show(status);
		}
	}
	catch (failure) {
		notice($("database-notice"), `The counts cannot be fetched: ${reason(failure)}.`);
	}
}

function describe(backlog) {
	if (!backlog) {
		return "no inbox";
	}
	if (backlog.backlog > 0 && seconds(backlog.oldest) >= 1) {
		return backlog.catchUp
			? `gone in ${count(Math.ceil(seconds(backlog.catchUp)))} s`
			: `oldest ${count(Math.round(seconds(backlog.oldest)))} s`;
	}
	return "in the inbox";
}

function drawBacklog(now) {
	const peak = Math.max(0, ...backlogs.map(({ messages }) => messages));
	const top = Math.max(LOWEST_TOP, peak);
	const x = ({ at }) => (100 - 100 * (now - at) / SPAN).toFixed(2);
	const line = backlogs.map((sample) => `${x(sample)} ${(100 - 100 * sample.messages / top).toFixed(1)}`).join("L");
	$("backlog-chart").replaceChildren(
		node("path", { class: "area", d: `M${x(backlogs[0])} 100L${line}V100z` }),
		node("path", { class: "curve", d: `M${line}` }));
	say($("backlog-caption"), `Backlog in the last two minutes: at most ${count(peak)}`);
}

/** Shows what the session says about the route that stores the readings. */
export async function showInbox() {
	// The other requests of the page tell why there is no answer.
	const { routes, inbox } = await get("actuator/mqtt/default").catch(() => ({}));
	const storing = ({ id }) => id === "telemetry";
	const backlog = inbox?.routes.find(storing);
	say($("duplicates"), count(routes?.find(storing)?.duplicates));
	say($("backlog"), count(backlog?.backlog));
	say($("backlog-note"), routes ? describe(backlog) : "unknown");
	if (backlog) {
		const now = serverTime();
		backlogs.push({ at: now, messages: backlog.backlog });
		backlogs.splice(0, backlogs.findIndex(({ at }) => at >= now - SPAN));
		drawBacklog(now);
	}
}

// A disabled button would lose the keyboard's focus.
$("database-switch").addEventListener("click", async () => {
	if (changing || up === undefined) {
		return;
	}
	changing = true;
	try {
		refusal = null;
		show(await send("PUT", "database", { up: !up }));
	}
	catch (failure) {
		refusal = `The database was not ${up ? "stopped" : "started"}: ${reason(failure)}.`;
		notice($("database-notice"), refusal);
	}
	changing = false;
});
