/*
 * What the page says while the replicas cannot use their database. A restart of the leader then loses messages.
 */

import { count, plural, some, time } from "./format.js";

/** The reports of leaders that are connected to their broker, the fullest window first. */
export function connectedLeaders(sessions) {
	return sessions.filter(({ lacksDatabase }) => lacksDatabase)
		.flatMap(({ reports }) => reports.filter(({ leads, isConnected }) => leads && isConnected))
		.sort((first, second) => second.settlement.windowUtilization - first.settlement.windowUtilization);
}

/** Without the database, no standby can ask the leader for its window. */
function describeWindow(sessions) {
	const [fullest] = connectedLeaders(sessions);
	if (fullest) {
		const { replica, at, settlement: { windowUtilization, unsettled } } = fullest;
		return `At ${time(at)}, the window of ${replica} was ${count(100 * windowUtilization)} % used, `
			+ `with ${plural(unsettled, "unacknowledged message")}.`;
	}
	return sessions.every(({ reports }) => reports.some(({ leads }) => leads)) ? "The leader is not connected to the broker."
		: "Only the leader knows how full its window is: open the console at the leader's own address.";
}

/** The problem, the warning and the window's use, or null if no session lacks its database. */
export function describeOutage(allSessions) {
	const sessions = allSessions.filter(({ lacksDatabase }) => lacksDatabase);
	if (sessions.length === 0) {
		return null;
	}
	const reports = sessions.flatMap((session) => session.reports).filter(({ hasLapsed }) => hasLapsed);
	const names = (field) => some([...new Set(reports.map((report) => report[field]).filter(Boolean))].sort());
	const problem = `The database is unavailable to ${names("replica")}`;
	if (!reports.some(({ leaderName }) => leaderName)) {
		return { problem, warning: "If another replica leads, do not stop or restart it: that can lose messages." };
	}
	// A standby knows only who led when it last read the lease.
	const leader = (reports.some(({ leads }) => leads) ? "" : "last seen as ") + names("leaderName");
	return { problem, warning: `Do not stop or restart the leader, ${leader}: that can lose messages.`,
		window: describeWindow(sessions) };
}
