/*
 * The buttons that cause dead letters: a device whose readings the table refuses, and an
 * unreadable reading.
 */

import { $, get, notice, reason, say, send } from "./page.js";

const EXPLANATION = "The quarry reports −999 °C, which the table refuses. "
	+ "Its readings become dead letters, while the other sites stay live.";

let on = false;

function show(status) {
	on = status.on;
	say($("device-switch"), on ? "Remove the broken device" : "Add a broken device");
	notice($("device-notice"), on ? EXPLANATION : null);
}

function failed(failure) {
	notice($("device-notice"), `The broken device does not answer: ${reason(failure)}.`);
}

function sendUnreadable() {
	send("POST", "readings/unreadable").then(
		() => notice($("device-notice"), "The reading is sent, and becomes a dead letter. Correct it in the console."),
		(failure) => notice($("device-notice"), `The reading was not sent: ${reason(failure)}.`));
}

export function startDevice() {
	$("unreadable").addEventListener("click", sendUnreadable);
	$("device-switch").addEventListener("click", () => send("PUT", "broken-device", { on: !on }).then(show, failed));
	get("broken-device").then(show, failed);
}
