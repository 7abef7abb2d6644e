/*
 * Tests, adds, lists and erases the brokers of customers. Whatever users and brokers send is shown as text.
 */

import { $, count, element, get, keep, notice, reason, say, send } from "./page.js";

const INTERVAL = 1_000;

function showResult(text, tone) {
	notice($("result"), text);
	$("result").dataset.tone = tone;
}

/** Sends the request of a button, shows the answer, and returns whether it has succeeded. */
async function act(button, method, path, body) {
	button.disabled = true;
	showResult("Please wait…", "calm");
	try {
		showResult((await send(method, path, body)).message, "ok");
		return true;
	}
	catch (failure) {
		showResult(failure.answer?.message ?? reason(failure), "bad");
		return false;
	}
	finally {
		button.disabled = false;
	}
}

function createRow({ id, name }) {
	const erase = element("button", "Erase");
	erase.ariaLabel = `Erase ${name}`;
	erase.addEventListener("click", () => {
		if (confirm(`Erase ${name}? That cannot be undone.`)) {
			act(erase, "DELETE", `customers/${id}`);
		}
	});
	const row = element("tr");
	row.append(...Array.from({ length: 6 }, () => element("td")));
	row.lastChild.append(erase);
	return row;
}

function updateRow(row, { name, url, status, messages, lastTopic }) {
	[name, url, status, count(messages), lastTopic ?? "–"].forEach((text, column) => say(row.children[column], text));
}

async function poll() {
	try {
		keep($("customers"), await get("customers"), ({ id }) => String(id), createRow, updateRow);
		notice($("customers-notice"), null);
	}
	catch (failure) {
		notice($("customers-notice"), (failure.message === "HTTP 404") ? "Start the sample with --sample.customers=true."
			: `The list cannot be read: ${reason(failure)}.`);
	}
	setTimeout(poll, INTERVAL);
}

$("form").addEventListener("submit", async (event) => {
	event.preventDefault();
	const adds = event.submitter === $("add");
	const broker = { url: $("url").value.trim(), username: $("username").value, password: $("password").value };
	if (await act(event.submitter, "POST", adds ? "customers" : "customers/test", { name: $("name").value, broker }) && adds) {
		$("form").reset();
	}
});

// The sample's own broker is suggested, since its simulator has messages to show.
get("actuator/mqtt/default").then(({ broker }) => $("url").defaultValue = broker, () => {});

poll();
