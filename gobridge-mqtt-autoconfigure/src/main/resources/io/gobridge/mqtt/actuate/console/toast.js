/*
 * Tells the result of an action, at the foot of the screen.
 */

import { $, setPill } from "./dom.js";
import { sentence } from "./format.js";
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

/** Runs an action that has no dialog. */
export async function attempt(action, success) {
	try {
		await action();
		announce(success);
	}
	catch (failure) {
		announce(sentence(failure.message), "bad");
	}
	refresh();
}
