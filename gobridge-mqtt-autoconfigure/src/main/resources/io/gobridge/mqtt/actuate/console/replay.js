/*
 * Replays the kept messages of a range of time to a route.
 */

import { routePath } from "./access.js";
import { CountedDialog } from "./counted.js";
import { confirmAction, field, input, matchingWords } from "./dialog.js";
import { element, setNotice, setTone } from "./dom.js";
import { plural, time } from "./format.js";
import { send, serverTime } from "./http.js";

const HOUR = 3_600_000;

/** The value of a field for a local date and time, at the start of that minute. */
function localMinute(millis) {
	return new Date(millis - new Date(millis).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}

function question({ count, selection }) {
	return [element("strong", "", plural(count, "message")), ...matchingWords(selection.topicFilter),
		" will be handled again, before the backlog. The handler's writes, publishes and other effects repeat.",
		selection.until ? " Newer messages are not replayed, so an old value can replace a newer one." : ""];
}

function warning({ beforeOldestKept, oldestKept }) {
	return beforeOldestKept && (oldestKept
		? `The range begins before the oldest kept message, which arrived at ${time(oldestKept)}. Earlier messages cannot be replayed.`
		: "No message is kept.");
}

/** Resolves to whether it was started. */
export function askToReplay(route, initialFilter) {
	const from = input({ type: "datetime-local", step: 1, required: true, value: localMinute(serverTime() - HOUR) });
	const until = input({ type: "datetime-local", step: 1 });
	const topicFilter = input({ placeholder: "All topics", value: initialFilter ?? "" });
	const notice = Object.assign(element("p", "notice"), { hidden: true, role: "status" });
	const dialog = new CountedDialog(route, {
		label: "Replay",
		className: "primary",
		fields: [field("From", from), field("Until (optional)", until), field("Topic filter", topicFilter)],
		selection: () => ({
			from: new Date(from.value).toISOString(),
			...until.value && { until: new Date(until.value).toISOString() },
			...topicFilter.value && { topicFilter: topicFilter.value }
		}),
		question,
		onOffer: (offer) => setNotice(notice, offer && warning(offer))
	});
	setTone(notice, "warn");
	dialog.body.prepend(element("p", "muted", `Times of arrival, in the time zone ${new Intl.DateTimeFormat().resolvedOptions().timeZone}.`));
	dialog.body.append(notice);
	return dialog.closed;
}

export function askToStopReplay(route) {
	return confirmAction({
		title: "Stop the replay?",
		subtitle: `${route.session} / ${route.id}`,
		content: ["The route continues with its backlog. The rest of the replay is not handled, so an old value can stay in place of a newer one."],
		label: "Stop the replay",
		className: "primary danger",
		action: () => send("POST", routePath(route, "replay"), { stop: true }).then(() => "The replay is stopped.")
	});
}
