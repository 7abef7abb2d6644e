/*
 * What no handler could handle, and what waits for one.
 */

import { $, count, element, get, keep, notice, reason, say, seconds, send, serverTime, time } from "./page.js";

const ENDPOINT = "actuator/mqttdeadletters";

const SHOWN = 5;

const DOING = { REDRIVE: "Redriving", DELETE: "Deleting" };

/** How long the end of a run is told. */
const TOLD = 15_000;

/** What a route has had for so long waits. */
const SLOW = 3_000;

/** Why the last thing that somebody has asked for was not done. */
let refusal;

function button(text, action) {
	const created = element("button", text);
	created.type = "button";
	created.addEventListener("click", () => press(created, action));
	return created;
}

async function press(pressed, action) {
	pressed.disabled = true;
	try {
		await action();
		refusal = null;
	}
	catch (failure) {
		refusal = `${reason(failure)}.`;
	}
	pressed.disabled = false;
	await showDeadLetters();
}

function line(...parts) {
	const created = element("div", "", "line");
	created.append(...parts);
	return created;
}

function entry({ id, topic, code, exceptionMessage, failedAt }) {
	const item = element("li", "");
	const why = element("p", code.replaceAll("_", " ").toLowerCase(), "muted");
	why.title = exceptionMessage ?? "";
	const buttons = element("div", "", "buttons");
	buttons.append(button("Redrive", () => send("POST", `${ENDPOINT}/${id}/redrive`)),
		button("Delete", () => send("DELETE", `${ENDPOINT}/${id}`)));
	item.append(line(element("code", topic), element("p", time.format(Date.parse(failedAt)), "muted")), line(why, buttons));
	return item;
}

function progress(run) {
	if (!run || run.endedAt && serverTime() - Date.parse(run.endedAt) > TOLD) {
		return null;
	}
	return `${DOING[run.action]}${run.endedAt ? " has ended" : ""}: ${count(run.succeeded)} done, ${count(run.failed)} failed.`;
}

export async function showDeadLetters() {
	try {
		const { deadLetters, stored, run } = await get(`${ENDPOINT}?limit=${SHOWN}`);
		keep($("letters"), deadLetters, ({ id }) => id, entry, () => {});
		say($("letters-count"), count(stored));
		const rest = stored - deadLetters.length;
		notice($("letters-rest"), rest > 0 ? `and ${count(rest)} newer` : null);
		$("redrive-all").hidden = $("delete-all").hidden = stored < 2;
		$("letters-notice").classList.toggle("calm", !refusal && !run?.failed);
		notice($("letters-notice"), refusal ?? progress(run));
	}
	catch (failure) {
		$("letters-notice").classList.remove("calm");
		notice($("letters-notice"), `Dead letters cannot be fetched: ${reason(failure)}.`);
	}
}

/** What no route takes, and what a paused or slow one has had for a while. */
export function showWaiting({ router, settlement, routes, inbox }) {
	const unclaimed = router?.waiting ?? [];
	const oldest = settlement?.oldest;
	const backlogs = (inbox?.routes ?? []).filter((route) => seconds(route.oldest) * 1000 > SLOW).map((route) => ({
		topic: routes.find(({ id }) => id === route.id)?.topics[0] ?? route.id,
		deliveries: route.backlog,
		age: Math.round(seconds(route.oldest))
	}));
	const claimed = oldest && serverTime() - Date.parse(oldest.since) > SLOW
		&& !unclaimed.some(({ topic }) => topic === oldest.topic);
	const topics = [...claimed ? [oldest] : [], ...backlogs, ...unclaimed];
	$("waiting-part").hidden = topics.length === 0;
	keep($("waiting"), topics, ({ topic }) => topic, ({ topic }) => {
		const item = element("li", "");
		item.append(element("code", topic), element("p", "", "muted"));
		return item;
	}, (item, { deliveries = 1, since, age }) => say(item.lastChild,
		`${count(deliveries)} ${deliveries === 1 ? "message" : "messages"} ${
			since ? `since ${time.format(Date.parse(since))}` : `for up to ${count(age)} s`}`));
}

for (const [id, path, body] of [["redrive-all", ENDPOINT, { action: "redrive" }],
	["delete-all", ENDPOINT, { action: "delete" }], ["unreadable", "readings/unreadable"]]) {
	$(id).addEventListener("click", () => press($(id), () => send("POST", path, body)));
}
