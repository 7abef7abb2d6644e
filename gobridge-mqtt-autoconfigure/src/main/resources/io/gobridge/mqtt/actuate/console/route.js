/*
 * An opened route: its recent messages, its topics and its backlog.
 */

import { mayWrite } from "./access.js";
import { backlogListing } from "./backlog.js";
import { count, time } from "./format.js";
import { serverTime } from "./http.js";
import { NOTABLE_LAG } from "./model.js";
import { askToReplay } from "./replay.js";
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
	const listings = [recent, recent && topicListing(dialog, route, recent), backlog].filter(Boolean);
	if (route.retention && route.state && mayWrite("mqtt")) {
		listings.forEach((listing) => listing.addAction("Replay", (topicFilter) => askToReplay(route, topicFilter), { needsItems: false }));
	}
	dialog.add(...listings);
	dialog.show(isWaiting(route) ? backlog ?? recent : recent ?? backlog);
}
