/*
 * Lists the dead letters of one cause.
 */

import { access } from "./access.js";
import { button, element } from "./dom.js";
import { NONE, abridge, ago, shorten, time } from "./format.js";
import { get } from "./http.js";
import { openLetter } from "./letter.js";
import { ListingDialog } from "./listing.js";
import { createRow } from "./table.js";

const COLUMNS = [["Topic", "name"], ["Exception", "text excerpt"], ["Failed", "number time"], ["Actions", "actions"]];

export function openGroup(group) {
	const dialog = new ListingDialog("Dead letters", group.title, {
		columns: COLUMNS,
		path: access.mqttdeadletters.path,
		parameters: group.filter,
		exportName: `dead-letters-${group.code.toLowerCase()}`,
		async fetchPage(range) {
			const page = await get(access.mqttdeadletters.path, { ...group.filter, ...range });
			return { ...page, messages: page.deadLetters, total: page.matching };
		},
		createRow: ({ id, topic, exceptionMessage, failedAt, lastRedrive }) => createRow(COLUMNS,
			[element("code", "", shorten(topic, 200)),
				lastRedrive && element("p", "detail", `Redrive failed ${ago(lastRedrive.at)}`)],
			[abridge(exceptionMessage ?? NONE, 270)],
			[time(failedAt)],
			[button("Open", () => dialog.attempt(() => openLetter(id).finally(() => dialog.reload())))])
	});
}
