/*
 * The two ways to keep a stranded backlog's messages: move them to a route, or make them dead letters.
 */

import { routePath } from "./access.js";
import { confirmAction, field, select } from "./dialog.js";
import { count, plural } from "./format.js";
import { send } from "./http.js";

export function askToMove(route) {
	const target = select(route.candidates.map((id) => [id, id]));
	return confirmAction({
		title: `Move ${plural(route.backlog, "message")}?`,
		subtitle: `${route.session} / ${route.id}`,
		content: ["The route that you choose will handle them.", field("To route", target)],
		label: `Move ${count(route.backlog)}`,
		action: () => send("POST", routePath(route, "move"), { targetRoute: target.value })
			.then(() => `Started to move the backlog to ${target.value}.`)
	});
}

export function askToDeadLetter(route) {
	return confirmAction({
		title: `Make ${plural(route.backlog, "dead letter")}?`,
		subtitle: `${route.session} / ${route.id}`,
		content: ["The messages leave the inbox for the dead-letter store."],
		label: `Make ${plural(route.backlog, "dead letter")}`,
		action: () => send("POST", routePath(route, "dead-letter")).then(() => "Started to make dead letters of the backlog.")
	});
}
