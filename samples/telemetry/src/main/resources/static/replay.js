/*
 * The button that spoils the newest rows, and then repairs them by the recipe of docs/replay.md.
 */

import { $, count, get, notice, reason, say, send, serverTime } from "./page.js";

const ROUTE = "actuator/mqtt/default/routes/telemetry";

const SPAN = 30_000;

/** The time from which rows are spoiled, or null. */
let from = null;

/** The answer to a stored replay whose route is not resumed yet, or null. */
let stored = null;

let busy = false;

async function spoil() {
	const since = new Date(serverTime() - SPAN).toISOString();
	await send("PUT", `spoiled-rows?from=${since}`);
	from = since;
	return "The rows of the last 30 seconds have a thousandth of their value, as after a bug. The inbox still has their messages.";
}

/** The count and its token come as a refusal. */
function countMessages() {
	return send("POST", `${ROUTE}/replay`, { from }).catch((failure) => failure.answer?.confirm ? failure.answer : Promise.reject(failure));
}

async function storeReplay() {
	// Fails without a retention, before the route is paused.
	await countMessages();
	await send("POST", `${ROUTE}/pause`);
	while ((await get(`${ROUTE}/backlog?limit=1`)).running > 0) {
		await new Promise((resolve) => setTimeout(resolve, 200));
	}
	const { confirm } = await countMessages();
	return send("POST", `${ROUTE}/replay`, { from, confirm });
}

/** Deletes only the rows that the stored replay brings back. */
async function replay() {
	stored ??= await storeReplay();
	// A resume that seems to fail may have taken effect, and a second deletion would then lose replayed rows.
	if (stored.oldestKept && !stored.deleted) {
		await send("DELETE", `spoiled-rows?from=${stored.beforeOldestKept ? stored.oldestKept : from}`);
		stored.deleted = true;
	}
	await send("POST", `${ROUTE}/resume`);
	const messages = count(stored.count);
	from = stored = null;
	return `The spoiled rows are deleted, and the route handles ${messages} messages again.`;
}

export function startReplay() {
	$("replay").addEventListener("click", async () => {
		if (busy) {
			return;
		}
		busy = true;
		notice($("replay-notice"), await (from ? replay() : spoil()).catch((failure) => `Press the button again. It has failed: ${reason(failure)}.`));
		say($("replay"), from ? "Replay the spoiled rows" : "Spoil the newest rows");
		busy = false;
	});
}
