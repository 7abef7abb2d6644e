/*
 * Tells whether the figures are current and, if they are not, why.
 */

import { forgetAccess } from "./access.js";
import { showCausesUnavailable } from "./causes.js";
import { $, setNotice, setText } from "./dom.js";
import { sentence, time } from "./format.js";
import { RequestError, serverTime } from "./http.js";
import { showRoutesUnavailable } from "./routes.js";
import { showSessionsUnavailable } from "./sessions.js";
import { showSubscriptionsUnavailable } from "./subscriptions.js";
import { showStaleVerdict } from "./totals.js";

const sources = { mqtt: {}, mqttdeadletters: {} };

/** Concerns the whole application, not one endpoint. */
function isGeneral(failure) {
	return failure?.status === 0 || failure?.status === 401;
}

function describe({ failure, updatedAt }) {
	return failure && sentence(failure.message) + (updatedAt ? ` The figures are from ${time(updatedAt)}.` : "");
}

function show() {
	const { mqtt, mqttdeadletters: letters } = sources;
	for (const part of document.querySelectorAll("[data-source]")) {
		part.classList.toggle("stale", Boolean(sources[part.dataset.source].failure));
	}
	$("connection").hidden = !mqtt.failure;
	setText($("connection-text"), describe(mqtt) ?? "");
	$("sign-in").hidden = mqtt.failure?.status !== 401;
	setNotice($("causes-notice"), (isGeneral(mqtt.failure) && isGeneral(letters.failure)) ? null : describe(letters));
	setText($("updated"), mqtt.updatedAt ? `Updated ${time(mqtt.updatedAt)}` : "");
	if (mqtt.failure) {
		showStaleVerdict();
	}
}

export function reportSuccess(endpoint) {
	sources[endpoint] = { updatedAt: serverTime() };
	show();
}

export function reportFailure(endpoint, failure) {
	if (!(failure instanceof RequestError)) {
		reportError(failure);
	}
	if (isGeneral(failure)) {
		forgetAccess();
	}
	if (!sources[endpoint].updatedAt) {
		const parts = (endpoint === "mqtt")
			? [showSessionsUnavailable, showRoutesUnavailable, showSubscriptionsUnavailable] : [showCausesUnavailable];
		parts.forEach((showUnavailable) => showUnavailable("Not available."));
	}
	sources[endpoint].failure = failure;
	show();
}

$("sign-in").addEventListener("click", () => location.reload());
