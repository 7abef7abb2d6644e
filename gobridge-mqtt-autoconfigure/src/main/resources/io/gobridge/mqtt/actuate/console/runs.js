/*
 * Redrives or deletes the dead letters of one cause: those that the question counted, and no later ones.
 */

import { access } from "./access.js";
import { Dialog, field, input } from "./dialog.js";
import { element } from "./dom.js";
import { count, plural } from "./format.js";
import { exportUrl, get, send } from "./http.js";
import { isRouteMissing } from "./model.js";

/** Asks for another route where a dead letter's own is gone. */
export function targetRouteField({ session, route }) {
	const target = input({ placeholder: "The id of a route that matches the topic" });
	return {
		elements: (route && isRouteMissing(session, route)) ? [field("Its route is gone. Redrive to", target)] : [],
		fields: () => target.value.trim() ? { targetRoute: target.value.trim() } : {}
	};
}

/** The group up to its last failure. The bound is exclusive, and a date has only milliseconds. */
function boundedFilter({ filter, last }) {
	return { ...filter, until: new Date(Date.parse(last) + 1).toISOString() };
}

async function countMatching(filter) {
	return (await get(access.mqttdeadletters.path, { ...filter, limit: 1 })).matching;
}

function askToRun(group, { verb, className, explain, fields, prepare }) {
	const filter = boundedFilter(group);
	const dialog = new Dialog(`${verb} dead letters?`, group.title);
	const question = dialog.body.appendChild(element("p"));
	let shown;
	prepare(dialog, filter);
	dialog.addCancel();
	const confirm = dialog.addButton("", async () => {
		// A dead letter may reach the store long after it failed.
		const matching = await countMatching(filter);
		if (matching > shown) {
			show(matching);
			dialog.showError(`There are ${count(matching)} by now. Nothing was done; confirm again.`);
			return;
		}
		await send("POST", access.mqttdeadletters.path, { action: verb.toLowerCase(), ...filter, ...fields() });
		dialog.finish(`Started to ${verb.toLowerCase()} ${plural(matching, "dead letter")}.`);
	}, className);

	function show(matching) {
		shown = matching;
		question.replaceChildren(element("strong", "", plural(matching, "dead letter")), explain);
		confirm.textContent = `${verb} ${count(matching)}`;
	}

	show(group.count);
}

export function askToRedrive(group) {
	const rate = input({ type: "number", min: 1, value: 100 });
	const target = targetRouteField(group);
	askToRun(group, {
		verb: "Redrive",
		className: "primary",
		explain: " will be handled again, oldest first. Those that fail stay.",
		fields: () => ({ ...rate.value && { rate: rate.value }, ...target.fields() }),
		prepare: (dialog) => dialog.body.append(field("Messages a second, at most", rate), ...target.elements)
	});
}

export function askToDelete(group) {
	askToRun(group, {
		verb: "Delete",
		className: "primary danger",
		explain: " will be deleted. This cannot be undone. Later ones stay.",
		fields: () => ({}),
		prepare(dialog, filter) {
			const { shown, remedy } = access.mqttdeadletters.values;
			if (shown) {
				dialog.addExport(exportUrl(access.mqttdeadletters.path, filter), `dead-letters-${group.code.toLowerCase()}`);
			}
			else {
				dialog.body.append(element("p", "notice", `You cannot export their payloads first. ${remedy}`));
			}
		}
	});
}
