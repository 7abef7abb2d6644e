/*
 * Discards a backlog or a part of it. On request, the handled messages of a topic filter go too.
 */

import { access, routePath } from "./access.js";
import { CountedDialog } from "./counted.js";
import { checkbox, exportLink, field, input, matchingWords, select } from "./dialog.js";
import { element, setVisible } from "./dom.js";
import { plural } from "./format.js";
import { exportUrl, serverTime } from "./http.js";

const UNITS = [["minutes", 60_000], ["hours", 3_600_000], ["days", 86_400_000]];

function question({ count, handled = 0, selection }) {
	const part = (messages, noun, fate) => (messages > 0)
		? [element("strong", "", plural(messages, noun)), ...matchingWords(selection.topicFilter), ` ${fate}. `] : [];
	return [
		...part(count - handled, "message", "will be discarded without being handled"),
		...part(handled, "handled message", "will be removed for all routes, so that no replay brings them back"),
		"This cannot be undone. Messages that arrive later are kept."
	];
}

/** Resolves to whether it was started. */
export function askToDiscard(route, initialFilter) {
	const topicFilter = input({ placeholder: "All topics", value: initialFilter ?? "" });
	const age = input({ type: "number", min: 0, max: 9_999, step: "any", placeholder: "Any age" });
	const unit = Object.assign(select(UNITS), { ariaLabel: "Unit of the age" });
	const handled = input({ type: "checkbox" });
	handled.addEventListener("input", () => topicFilter.required = handled.checked);
	const exported = exportLink("", `backlog-${route.id}`);
	const dialog = new CountedDialog(route, {
		label: "Discard",
		className: "primary danger",
		fields: [field("Topic filter", topicFilter), field("Older than", age, unit),
			route.retention && checkbox("Also remove the handled messages that match the topic filter", handled)],
		selection: () => ({
			...topicFilter.value && { topicFilter: topicFilter.value },
			...topicFilter.value && route.retention && { handled: handled.checked },
			...age.value && { olderThan: new Date(serverTime() - age.value * unit.value).toISOString() }
		}),
		question,
		onOffer(offer) {
			// An export has only the backlog.
			setVisible(exported, offer?.count > (offer?.handled ?? 0) && access.mqtt.values.shown);
			exported.href = exportUrl(routePath(route, "backlog"), { ...offer?.selection, handled: null });
		}
	});
	dialog.footer.prepend(exported);
	if (!access.mqtt.values.shown) {
		dialog.body.append(element("p", "notice", `You cannot export their payloads first. ${access.mqtt.values.remedy}`));
	}
	return dialog.closed;
}
