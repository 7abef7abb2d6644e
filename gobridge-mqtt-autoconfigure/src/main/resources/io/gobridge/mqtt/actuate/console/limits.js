/*
 * Lists what the user cannot do, each with the setting or role that is missing.
 */

import { access } from "./access.js";
import { $, element, keep, setText } from "./dom.js";
import { some } from "./format.js";
import { urlOf } from "./http.js";

const FEATURES = {
	mqtt: { all: "Sessions and routes", writes: "Pause, resume, skip, discard, move", values: "Payloads of backlogs" },
	mqttdeadletters: { all: "Dead letters", writes: "Redrive, correct, delete", values: "Payloads of dead letters" }
};

function limitsOf(endpoint) {
	const { path, writable, remedy, refused, values } = access[endpoint];
	const features = FEATURES[endpoint];
	if (!path) {
		return (path === null) ? [[features.all, remedy]] : [];
	}
	return [
		!writable && [features.writes, remedy],
		refused && [features.writes, "The application's security rules refuse your write requests. Sign in with the "
			+ `role that they require for POST ${new URL(urlOf(path)).pathname}.`],
		values?.shown === false && [features.values, values.remedy]
	].filter(Boolean);
}

function inboxLimits() {
	const { withoutInbox = [] } = access.mqtt;
	return (withoutInbox.length === 0) ? [] : [["Backlogs: open, skip, discard",
		`Messages of session ${some(withoutInbox)} wait at the broker. Set gobridge.mqtt.inbox.enabled=true to keep them here.`]];
}

export function showLimits() {
	const limits = [...Object.keys(FEATURES).flatMap(limitsOf), ...inboxLimits()];
	$("limits").hidden = $("limits-link").hidden = limits.length === 0;
	keep($("limit-list"), limits, ([feature]) => feature,
		([feature]) => element("div", "", element("dt", "", feature), element("dd")),
		(entry, [, remedy]) => setText(entry.lastChild, remedy));
}
