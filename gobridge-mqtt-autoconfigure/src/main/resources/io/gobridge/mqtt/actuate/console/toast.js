/*
 * Tells the result of an action, at the foot of the screen.
 */

import { $, setPill, setText } from "./dom.js";
import { sentence, time } from "./format.js";
import { serverTime } from "./http.js";
import { refresh } from "./poller.js";

const SHOWN_FOR = { ok: 5_000, bad: 15_000 };

const toast = $("toast");

let timer;

/** Everything outside the topmost dialog is dimmed, and is not read aloud. */
export function placeToast() {
	([...document.querySelectorAll("dialog[open]")].at(-1) ?? document.body).append(toast);
}

export function announce(text, tone = "ok") {
	setPill(toast, text, tone);
	clearTimeout(timer);
	timer = setTimeout(setPill, SHOWN_FOR[tone], toast, "");
}

/** Keeps the text of a request that may have run on the page, until it is dismissed. */
export function keepDoubt({ mayHaveRun, request, message }) {
	if (mayHaveRun) {
		setText($("doubt-text"), `Outcome unknown at ${time(serverTime())}: ${request}. ${sentence(message)}`);
		$("doubt").hidden = false;
	}
}

/** Runs an action that has no dialog. */
export async function attempt(action, success) {
	try {
		await action();
		announce(success);
	}
	catch (failure) {
		announce(sentence(failure.message), "bad");
		keepDoubt(failure);
	}
	refresh();
}

$("dismiss").addEventListener("click", () => $("doubt").hidden = true);
