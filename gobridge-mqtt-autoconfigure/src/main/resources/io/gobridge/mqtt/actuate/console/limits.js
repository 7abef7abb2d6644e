/*
 * Lists what the user cannot do, each with the setting or role that is missing.
 */

import { access } from "./access.js";
import { $, element, keep, setNotice, setText } from "./dom.js";
import { some } from "./format.js";
import { TOKEN_REMEDY, urlOf } from "./http.js";
import { sessionsWhere } from "./model.js";

const FEATURES = {
	mqtt: { all: "Sessions and routes", writes: "Pause, resume, skip, discard, move, replay", values: "Payloads of backlogs" },
	mqttdeadletters: { all: "Dead letters", writes: "Redrive, correct, delete", values: "Payloads of dead letters" }
};

const STORE_REMEDY = "Set gobridge.mqtt.dead-letter.store to embedded or jdbc (an exclusive or replicated session cannot use embedded).";

const STORAGE_LIMITS = [{
	feature: "Backlogs",
	applies: ({ inbox, state }) => !inbox && !["STANDBY", "STOPPED", "UNKNOWN"].includes(state),
	explain: (names) => `Messages of session ${names} wait at the broker. To keep them in an inbox, set gobridge.mqtt.preset to resilient for one instance, or to replicated for several. Remove any gobridge.mqtt.inbox.enabled=false.`
}, {
	feature: "Dead letters, skip",
	applies: ({ deadLetterStore }) => deadLetterStore === "none",
	explain: (names) => `Dead letters of session ${names} are dropped. ${STORE_REMEDY}`
}, {
	feature: "Published dead letters",
	applies: ({ deadLetterStore }) => deadLetterStore === "topic",
	explain: (names) => `Dead letters of session ${names} go to a topic, and cannot be listed. ${STORE_REMEDY}`
}];

/** Why an empty list of dead letters does not mean that nothing has failed, or nothing. */
export function unlistedDeadLetters() {
	return storageLimits().filter(([feature]) => feature !== "Backlogs").map(([, text]) => text).join(" ");
}

function limitsOf(endpoint) {
	const { path, writable, remedy, refused, values } = access[endpoint];
	const features = FEATURES[endpoint];
	if (!path) {
		return (path === null) ? [[features.all, remedy]] : [];
	}
	return [
		!writable && [features.writes, remedy],
		refused === "token" && [features.writes, "The application refuses the page's CSRF token; see the top of the page."],
		refused === "role" && [features.writes, "The application's security rules refuse your write requests. Sign in with the "
			+ `role that they require for POST ${new URL(urlOf(path)).pathname}.`],
		values?.shown === false && [features.values, values.remedy]
	].filter(Boolean);
}

function storageLimits() {
	return STORAGE_LIMITS.flatMap(({ feature, applies, explain }) => {
		const names = sessionsWhere(applies);
		return (names.length > 0) ? [[feature, explain(some(names))]] : [];
	});
}

export function showLimits() {
	const limits = [...Object.keys(FEATURES).flatMap(limitsOf), ...storageLimits()];
	setNotice($("token"), Object.values(access).some(({ refused }) => refused === "token")
		&& `The application refuses this page's CSRF token, so changes are not offered. ${TOKEN_REMEDY}`);
	$("limits").hidden = $("limits-link").hidden = limits.length === 0;
	keep($("limit-list"), limits, ([feature]) => feature,
		([feature]) => element("div", "", element("dt", "", feature), element("dd")),
		(entry, [, remedy]) => setText(entry.lastChild, remedy));
}
