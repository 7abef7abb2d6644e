/*
 * The verdict in the header, and the four figures below it.
 */

import { connectedLeaders } from "./database.js";
import { $, setPill, setText, setTone } from "./dom.js";
import { NONE, count, duration, plural, rate, secondsOf, time, words } from "./format.js";
import { NOTABLE_LAG } from "./model.js";
import { byUrgency, recentLosses, stateOf, toneOf } from "./sessions.js";

function setVerdict(text, tone) {
	$("verdict").hidden = !text;
	setPill($("verdict"), text, tone);
	document.title = text ? `${text} · MQTT console` : "MQTT console";
}

/** The state of the session that is worst off, the newest loss or a problem of the application, and the paused routes. */
export function showVerdict(sessions, application) {
	const isDegraded = application?.degraded?.length > 0;
	const [worst] = [...sessions ?? []].sort(byUrgency);
	if (!worst) {
		setVerdict(isDegraded ? "Degraded" : "", "warn");
		return;
	}
	const alike = sessions.filter((session) => stateOf(session) === stateOf(worst)).length;
	const state = words(stateOf(worst)) + ((alike < sessions.length) ? `: ${alike} of ${sessions.length}` : "");
	const [loss] = recentLosses(sessions);
	const isQuiet = ["ok", "calm"].includes(toneOf(worst));
	const paused = sessions.flatMap(({ routes, isStale }) => isStale ? [] : routes).filter((route) => route.state === "PAUSED").length;
	const notes = [
		isQuiet && (loss ? words(loss.kind) : isDegraded && "Application degraded"),
		toneOf(worst) !== "bad" && paused > 0 && `${plural(paused, "route")} paused`
	].filter(Boolean);
	setVerdict([state, ...notes].join(" · "), (notes.length > 0) ? "warn" : toneOf(worst));
}

export function showStaleVerdict() {
	setVerdict("Stale", "bad");
}

function setTotal(name, value, note, tone) {
	const total = $(`total-${name}`);
	setText(total.children[1], value);
	setText(total.children[2], note);
	setTone(total, tone);
}

function sum(routes, figure) {
	return routes.reduce((total, route) => (route[figure] != null) ? total + route[figure] : total, null);
}

/** Counters are those of one process. */
function describeHandled(routes, sessions) {
	if (sessions.some(({ leaderChange }) => leaderChange)) {
		return "the leader changed";
	}
	return `${count(sum(routes, "handled") ?? 0)} ${sessions.some(({ leaderName }) => leaderName) ? "by this leader" : "since the start"}`;
}

/** Stored retries wait too, but are in no route's backlog. */
function describeBacklog(routes, sessions) {
	const waiting = routes.filter(({ backlog }) => backlog > 0).length;
	const retries = sum(sessions.map(({ router }) => router), "retryLater");
	return [
		routes.length > 0 && sum(routes, "backlog") == null && "no inbox",
		waiting > 0 && `in ${plural(waiting, "route")}`,
		retries > 0 && `plus ${count(retries)} stored ${(retries === 1) ? "retry" : "retries"}`
	].filter(Boolean).join(", ") || "nothing waits";
}

/** The seconds for which a message has waited unacknowledged. No backlog in the inbox counts it. */
function longestUnacknowledged(sources) {
	return Math.max(0, ...sources.map(({ settlement }) => secondsOf(settlement.oldestUnsettled)));
}

/** The last lag would hide the messages that have waited since. */
function showLagWithoutDatabase(routes, sessions) {
	const leaders = connectedLeaders(sessions);
	const lag = routes.reduce((longest, route) => Math.max(longest, route.lag ?? 0), longestUnacknowledged(leaders));
	const isKnown = leaders.length > 0;
	setTotal("lag", isKnown ? duration(lag) : NONE, isKnown ? "or more" : "unknown");
}

export function showRouteTotals(routes, sessions) {
	showFigures(routes, sessions);
	if (sessions.some(({ lacksDatabase }) => lacksDatabase)) {
		showLagWithoutDatabase(routes, sessions);
	}
}

function showFigures(routes, sessions) {
	if (sessions.some(({ updatedAt }) => !updatedAt)) {
		["rate", "backlog", "lag"].forEach((name) => setTotal(name, NONE, "unknown"));
		return;
	}
	const backlog = sum(routes, "backlog");
	const slowest = routes.reduce((found, route) => (route.lag > (found?.lag ?? 0)) ? route : found, null);
	const isBehind = slowest?.lag >= NOTABLE_LAG;
	const tone = isBehind ? "warn" : null;
	const stale = sessions.find(({ isStale }) => isStale);
	if (stale) {
		const asOf = `as of ${time(stale.updatedAt)}`;
		setTotal("rate", NONE, "unknown");
		setTotal("backlog", count(backlog), asOf);
		setTotal("lag", duration(slowest?.lag ?? 0), asOf);
		return;
	}
	// Without the routes of a session that has no rate yet, the sum would be too low.
	const rated = new Set(routes.filter((route) => route.rate != null).map(({ session }) => session));
	const isComplete = routes.every(({ state, session, isDisconnected }) => !state || isDisconnected || rated.has(session));
	setTotal("rate", rate(isComplete ? sum(routes, "rate") : null), describeHandled(routes, sessions));
	const standsBy = routes.some(({ standby }) => standby);
	if (standsBy && !backlog && routes.every(({ standby }) => standby)) {
		["backlog", "lag"].forEach((name) => setTotal(name, NONE, "unknown on a standby"));
		return;
	}
	const partly = (note) => standsBy ? "only this instance" : note;
	setTotal("backlog", count(backlog), partly(describeBacklog(routes, sessions)), backlog && tone);
	const unacknowledged = longestUnacknowledged(sessions.filter(({ inbox }) => inbox));
	if (unacknowledged >= NOTABLE_LAG && unacknowledged > (slowest?.lag ?? 0)) {
		setTotal("lag", duration(unacknowledged), "not acknowledged", "warn");
		return;
	}
	setTotal("lag", (routes.length > 0) ? duration(slowest?.lag ?? 0) : NONE,
		isBehind ? slowest.id : partly("no route is behind"), tone);
}

export function showDeadLetterTotal({ stored, groups }) {
	setTotal("letters", count(stored), (groups.length > 0) ? plural(groups.length, "cause") : "none stored",
		(stored > 0) ? "bad" : null);
}
