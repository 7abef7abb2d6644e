/*
 * Tells which routes would get a message on a topic, or why none would.
 */

import { sessionPath } from "./access.js";
import { Dialog, field, input, select } from "./dialog.js";
import { $, button, element, pill, setVisible } from "./dom.js";
import { plural, sentence, words } from "./format.js";
import { get } from "./http.js";
import { sessionsWhere } from "./model.js";

const opener = Object.assign(button("Test a topic", () => openMatch(), "quiet"), { hidden: true });

function entry({ id, filter }, ...parts) {
	return element("li", "", element("p", "name", element("strong", "", id), " ", element("code", "muted", filter)), ...parts);
}

function describeRoute(route) {
	const { state, subscription, reason } = route;
	const tone = { ACTIVE: "ok", REFUSED: "bad" }[subscription] ?? "warn";
	return entry(route, element("p", "", pill(words(state), (state === "RUNNING") ? "ok" : "warn"), " ",
		pill(subscription ? `Subscription ${words(subscription).toLowerCase()}` : "Not subscribed", tone)),
	reason && element("p", "detail", sentence(reason)));
}

function describe({ routes, differences, omitted }) {
	if (routes.length > 0) {
		return [element("h3", "", `The topic matches ${plural(routes.length, "route")}.`), element("ul", "", ...routes.map(describeRoute))];
	}
	return [
		element("h3", "", "The topic matches no route."),
		element("ul", "", ...differences.map((difference) => entry(difference, element("p", "", sentence(difference.explanation))))),
		...(omitted > 0) ? [element("p", "muted", `And ${plural(omitted, "more route")}.`)] : []
	];
}

function openMatch() {
	const dialog = new Dialog("Test a topic", "Which routes would get a message? Nothing is published.", "medium");
	const names = sessionsWhere(() => true);
	const session = select(names.map((name) => [name, name]));
	const topic = input({ placeholder: "Such as sensors/roof/temperature" });
	const fields = element("div", "fields", field("Topic name", topic), names.length > 1 && field("Session", session));
	const result = Object.assign(element("div", "matches"), { role: "status" });
	let edits = 0;
	const test = dialog.addButton("Test", async () => {
		const asked = edits;
		const answer = await get(`${sessionPath(session.value)}/match`, { topic: topic.value });
		if (asked === edits) {
			result.replaceChildren(...describe(answer));
		}
	}, "primary");
	// An answer holds only for the topic that was asked.
	fields.addEventListener("input", () => {
		edits++;
		result.replaceChildren();
	});
	topic.addEventListener("keydown", (event) => event.key === "Enter" && test.click());
	dialog.body.append(fields, result);
	topic.focus();
}

export function offerMatch(routes) {
	if (!opener.isConnected) {
		$("routes").querySelector(".total").after(opener);
	}
	setVisible(opener, routes.length > 0);
}
