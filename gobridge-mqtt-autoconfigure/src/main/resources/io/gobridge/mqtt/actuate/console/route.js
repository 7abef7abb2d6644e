/*
 * An opened route: its recent messages, its topics and its backlog.
 */

import { backlogListing } from "./backlog.js";
import { count, time } from "./format.js";
import { serverTime } from "./http.js";
import { NOTABLE_LAG } from "./model.js";
import { TabbedDialog } from "./tabs.js";
import { recentListing, topicListing } from "./traffic.js";

/** A stranded backlog has no route, and a standby gets no messages. */
export function hasTraffic({ state, standby }) {
	return Boolean(state) && !standby;
}

function isWaiting({ state, problem, lag }) {
	return state !== "RUNNING" || Boolean(problem) || lag >= NOTABLE_LAG;
}

/** Begins with the backlog if messages wait in it. */
export function openRoute(route) {
	const name = `${route.session} / ${route.id}`;
	const dialog = route.stranded ? new TabbedDialog("Stranded backlog", name)
		: new TabbedDialog("Route", hasTraffic(route) ? `${name} · ${count(route.handled)} handled by ${time(serverTime())}` : name);
	const recent = hasTraffic(route) ? recentListing(dialog, route) : null;
	const backlog = (route.backlog != null) ? backlogListing(dialog, route) : null;
	dialog.add(...[recent, recent && topicListing(dialog, route, recent), backlog].filter(Boolean));
	dialog.show(isWaiting(route) ? backlog ?? recent : recent ?? backlog);
}
