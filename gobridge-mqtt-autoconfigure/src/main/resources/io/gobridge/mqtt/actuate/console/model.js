/*
 * Joins what a session says about its routes, its inbox and its problems into one record for each route.
 */

import { secondsOf, secondsSince } from "./format.js";
import { recordSamples } from "./history.js";

/** A message that has waited for fewer seconds does not make its route stand out. */
export const NOTABLE_LAG = 5;

/** What a route shows while a problem of its session names it; the first one wins. */
const PROBLEM_LABELS = { STUCK_HANDLER: "Stuck", OUTAGE: "Outage", HOLD_LIMIT: "Holding", ROUTE_LAG: "Behind" };

let known = [];

let knownSessions = [];

/** The label and tone of a route, and its urgency: the lowest comes first. */
function statusOf(route) {
	if (route.state === "UNKNOWN") {
		return { label: "Unknown", tone: "calm", urgency: 7 };
	}
	if (route.stranded) {
		return { label: "Stranded", tone: "bad", urgency: 0 };
	}
	if (route.state === "PAUSED") {
		return { label: "Paused", tone: "warn", urgency: 2 };
	}
	if (route.problem) {
		return { label: PROBLEM_LABELS[route.problem], tone: "bad", urgency: 1 };
	}
	if (route.state === "STOPPED") {
		return { label: "Stopped", tone: "calm", urgency: 5 };
	}
	if (route.standby) {
		return { label: "Standby", tone: "calm", urgency: 7 };
	}
	if (route.isDisconnected) {
		return { label: "Offline", tone: "warn", urgency: 3 };
	}
	if (route.lag >= NOTABLE_LAG) {
		return { label: "Behind", tone: "warn", urgency: 3 };
	}
	if (route.failing) {
		return { label: "Failing", tone: "warn", urgency: 4 };
	}
	return { label: "Running", tone: "ok", urgency: 6 };
}

function backlogOf(entry) {
	return {
		backlog: entry.backlog,
		lag: secondsOf(entry.oldest),
		catchUp: entry.catchUp && secondsOf(entry.catchUp),
		stranded: entry.missing,
		candidates: entry.candidates ?? []
	};
}

function routesOfSession(session) {
	const routes = new Map(session.routes.map((route) => [route.id, { ...route }]));
	for (const entry of session.inbox?.routes ?? []) {
		routes.set(entry.id, { id: entry.id, topics: [], ...routes.get(entry.id), ...backlogOf(entry) });
	}
	// Without an inbox, only the oldest unacknowledged message has a known age.
	const oldest = session.isStale ? null : session.settlement.oldest;
	for (const id of oldest?.routes ?? []) {
		if (routes.has(id)) {
			routes.get(id).lag ??= secondsSince(oldest.since);
		}
	}
	const reasons = new Map(Object.keys(PROBLEM_LABELS).reverse().flatMap((named) => session.degraded
		.filter(({ reason }) => reason === named)
		.map(({ subject }) => [subject, named])));
	return [...routes.values()].map((route) => Object.assign(route, {
		session: session.name,
		standby: session.state === "STANDBY" && !session.isVacant,
		isDisconnected: session.isVacant || ["CONNECTING", "RECONNECTING", "FAILED", "MIGRATION_REQUIRED"].includes(session.state),
		leaderName: session.leaderName,
		retention: session.inbox?.retention,
		isRepeated: session.isRepeated,
		isStale: session.isStale,
		isVacant: session.isVacant,
		problem: reasons.get(route.id),
		key: JSON.stringify([session.name, route.id])
	}));
}

export function routesOf(sessions) {
	knownSessions = sessions;
	known = sessions.flatMap(routesOfSession);
	recordSamples(known);
	return known.map((route) => Object.assign(route, statusOf(route)));
}

/** The names of the sessions in the last answer that pass a test. */
export function sessionsWhere(test) {
	return knownSessions.filter(test).map(({ name }) => name);
}

/** Without a store, making a message a dead letter would drop it, and the endpoint refuses. */
export function keepsDeadLetters(session) {
	return !sessionsWhere(({ deadLetterStore }) => deadLetterStore === "none").includes(session);
}

/** The ids of the routes in the last answer, of all sessions. */
export function routeIds() {
	return [...new Set(known.filter(({ state }) => state).map(({ id }) => id))];
}

/** Whether the last answer lacked this route. False while there is no answer. */
export function isRouteMissing(session, id) {
	return knownSessions.length > 0 && !known.some((route) => route.session === session && route.id === id && route.state);
}
