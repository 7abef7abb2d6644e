/*
 * The button for a device whose readings the table refuses.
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

export function startDevice() {
	$("device-switch").addEventListener("click", () => send("PUT", "broken-device", { on: !on }).then(show, failed));
	get("broken-device").then(show, failed);
}
