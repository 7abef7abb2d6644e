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

/** A replay takes what the route has handled by its confirmation, which may be more than at the count. */
function mayGrow({ backlog, selection: { until } }) {
	return !until || Date.parse(until) > serverTime() || backlog > 0;
}

function question(offer) {
	const { count, selection } = offer;
	return [element("strong", "", plural(count, "message")), ...matchingWords(selection.topicFilter),
		" will be handled again, before the backlog.",
		mayGrow(offer) ? " Later arrivals and waiting messages in the range are included, if the route handles them before you confirm." : "",
		" The handler's writes, publishes and other effects repeat.",
		selection.until ? " Newer messages are not replayed, so an old value can replace a newer one." : ""];
}

function describeRange({ complete, beforeOldestKept, oldestKept }) {
	if (complete) {
		return "The range is complete: every message that the route has handled in it comes again.";
	}
	const cause = oldestKept ? `It begins before the oldest kept message, which arrived at ${time(oldestKept)}.` : "No message is kept.";
	return `The range may be incomplete, so do not delete its rows. ${beforeOldestKept ? cause
		: "The route may have handled messages in it that cannot be replayed."}`;
}

function timeInput(properties) {
	// Without a maximum, the year takes six digits.
	return input({ type: "datetime-local", step: 1, max: "9999-12-31T23:59:59", ...properties });
}

/** Resolves to whether it was started. */
export function askToReplay(route, initialFilter) {
	const from = timeInput({ required: true, value: localMinute(serverTime() - HOUR) });
	const until = timeInput();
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
		mayGrow,
		onOffer(offer) {
			setNotice(notice, offer?.confirm && describeRange(offer));
			setTone(notice, offer?.complete ? "ok" : "warn");
		}
	});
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
