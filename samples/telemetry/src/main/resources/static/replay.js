/*
 * The button that spoils the newest rows, and then repairs them. The server knows the step, so it outlasts a reload.
 */

import { $, get, notice, reason, say, send } from "./page.js";

/** The button's label and the notice at each step. */
const STEPS = {
	NONE: ["Spoil the newest rows", null],
	SPOILED: ["Replay the spoiled rows",
		"Some rows have a thousandth of their value, as after a bug. The inbox still has their messages."],
	REPLAYING: ["Continue the repair", "The repair is unfinished: the spoiled rows are not deleted yet. Do not resume the route yourself."],
	DELETED: ["Continue the repair", "The repair is unfinished: the spoiled rows are deleted, and come back when the route resumes."]
};

let step;

/** Counts the starts and ends of presses, so it is odd during one. An answer from before a press is out of date. */
let changes = 0;

/** A message stays until the step changes. */
function show(status) {
	const [label, text] = STEPS[status.step];
	step = status.step;
	say($("replay"), label);
	$("replay").ariaDisabled = null;
	notice($("replay-notice"), status.message ?? text);
}

export async function showRepair() {
	const before = changes;
	// The other requests of the page tell why there is no answer.
	const status = await get("spoiled-rows").catch(() => null);
	if (status && status.step !== step && changes === before && changes % 2 === 0) {
		show(status);
	}
}

$("replay").addEventListener("click", async () => {
	if (!step || changes % 2 === 1) {
		return;
	}
	changes++;
	show(await send((step === "NONE") ? "PUT" : "DELETE", "spoiled-rows")
		.catch((failure) => failure.answer?.step ? failure.answer : { step, message: `The request has failed: ${reason(failure)}.` }));
	changes++;
});
