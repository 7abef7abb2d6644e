/*
 * Tells whether the figures are current and, if they are not, why.
 */

import { forgetAccess } from "./access.js";
import { showCausesUnavailable } from "./causes.js";
import { describeOutage } from "./database.js";
import { $, setNotice, setText } from "./dom.js";
import { duration, sentence, some, time } from "./format.js";
import { Freshness, OLDEST } from "./freshness.js";
import { interruptHistories } from "./history.js";
import { RequestError, serverTime } from "./http.js";
import { showRoutesUnavailable } from "./routes.js";
import { showSessionsUnavailable } from "./sessions.js";
import { showSubscriptionsUnavailable } from "./subscriptions.js";
import { showStaleVerdict } from "./totals.js";

/** For each endpoint; its failure is set while its figures are stale. */
const sources = { mqtt: { freshness: new Freshness() }, mqttdeadletters: { freshness: new Freshness() } };

/** The last answer about the sessions. */
let service = { sessions: [] };

/** Concerns the whole application, not one endpoint. */
function isGeneral(failure) {
	return failure?.isUnanswered || failure?.status === 401;
}

function describe(problem, updatedAt) {
	return sentence(problem) + (updatedAt ? ` The figures are from ${time(updatedAt)}.` : "");
}

/** When the oldest figures of the sessions arrived, or null. */
function oldest(sessions) {
	const times = sessions.map(({ updatedAt }) => updatedAt).filter(Boolean);
	return (times.length > 0) ? Math.min(...times) : null;
}

function leaderProblem() {
	const stale = service.sessions.filter(({ isStale }) => isStale).map(({ name }) => name);
	return (stale.length > 0) && `The leader ${(service.sessions.length > 1) ? `of ${some(stale)} ` : ""}cannot be asked`;
}

function showSessionSource({ failure, freshness }) {
	const { sessions, answeredBy } = service;
	const outage = failure ? null : describeOutage(sessions);
	const problem = failure?.message ?? outage?.problem ?? leaderProblem();
	const updatedAt = (sessions.length > 0) ? oldest(sessions.filter(({ isStale }) => failure || !problem || isStale)) : freshness.updatedAt;
	$("connection").hidden = !problem;
	setText($("connection-text"), problem ? describe(problem, updatedAt) : "");
	$("keep-leader").hidden = !outage;
	setText($("keep-leader-text"), outage?.warning ?? "");
	setText($("window"), outage?.window ?? "");
	setNotice($("age"), problem && updatedAt && `${duration(Math.max(0, serverTime() - updatedAt) / 1000)} old`);
	$("sign-in").hidden = failure?.status !== 401;
	setNotice($("updated"), updatedAt && `Updated ${time(updatedAt)}`);
	setNotice($("replica"), !failure && answeredBy && `Answered by ${answeredBy}`);
	if (failure) {
		showStaleVerdict();
	}
}

function show() {
	const { mqtt, mqttdeadletters: letters } = sources;
	for (const part of document.querySelectorAll("[data-source]")) {
		// A total mixes all sessions, while the sections mark each stale one.
		const hasStalePart = part.dataset.source === "mqtt" && part.matches(".totals > *") && leaderProblem();
		part.classList.toggle("stale", Boolean(sources[part.dataset.source].failure || hasStalePart));
	}
	showSessionSource(mqtt);
	setNotice($("causes-notice"), letters.failure && !(isGeneral(mqtt.failure) && isGeneral(letters.failure))
		&& describe(letters.failure.message, letters.freshness.updatedAt));
}

export function reportService(answer) {
	service = answer;
}

export function reportSuccess(endpoint) {
	sources[endpoint].freshness.succeed();
	sources[endpoint].failure = null;
	show();
}

/** Returns whether to ask again at once, since another replica may answer. */
export function reportFailure(endpoint, failure) {
	const source = sources[endpoint];
	if (!(failure instanceof RequestError)) {
		reportError(failure);
	}
	if (isGeneral(failure)) {
		forgetAccess();
	}
	source.freshness.fail(Boolean(failure.isTransient));
	if (source.freshness.isInDoubt) {
		return true;
	}
	if (!source.freshness.updatedAt) {
		const parts = (endpoint === "mqtt")
			? [showSessionsUnavailable, showRoutesUnavailable, showSubscriptionsUnavailable] : [showCausesUnavailable];
		parts.forEach((showUnavailable) => showUnavailable("Not available."));
	}
	if (endpoint === "mqtt") {
		interruptHistories();
	}
	source.failure = failure;
	show();
	return false;
}

/** A replica that is frozen, or waits for its database, must not keep old figures looking current. Returns the timer. */
export function reportIfOverdue(endpoint) {
	const overdue = { message: "The answer is overdue" };
	return setTimeout(() => service.answeredBy && reportFailure(endpoint, new RequestError(504, overdue.message, overdue)), OLDEST);
}

$("sign-in").addEventListener("click", () => location.reload());

// The age grows also while an answer is awaited.
setInterval(() => $("age").hidden || show(), 1_000);
