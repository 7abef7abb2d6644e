/*
 * Polls the two endpoints, and passes their answers to the parts of the page.
 */

import { access, loadAccess } from "./access.js";
import { explainMissingCauses, showCauses, showCausesUnavailable } from "./causes.js";
import { reportFailure, reportIfOverdue, reportService, reportSuccess } from "./connection.js";
import { getCounted } from "./http.js";
import { askLeaders } from "./leaders.js";
import { showLimits } from "./limits.js";
import { routesOf } from "./model.js";
import { poll } from "./poller.js";
import { showOperations, showRun } from "./progress.js";
import { showRoutes, showRoutesUnavailable } from "./routes.js";
import { showSessions, showSessionsUnavailable } from "./sessions.js";
import { showSubscriptions, showSubscriptionsUnavailable } from "./subscriptions.js";
import { showDeadLetterTotal, showRouteTotals, showVerdict } from "./totals.js";

const SESSIONS_INTERVAL = 2_000;

/** A summary is a query of the store. */
const SUMMARY_INTERVAL = 5_000;

const PROGRESS_INTERVAL = 500;

/** After a failure that the next replica may not have. */
const AT_ONCE = { exactly: 200 };

async function updateSessions() {
	const answer = await askLeaders(access.mqtt.path);
	const { sessions } = answer;
	const routes = routesOf(sessions);
	access.mqtt.values = answer.values;
	reportService(answer);
	showVerdict(sessions, answer.application);
	showRouteTotals(routes, sessions);
	showSessions(sessions, answer.retired, answer.application);
	showRoutes(routes, sessions.length > 1);
	showSubscriptions(sessions);
	explainMissingCauses();
	const isBusy = showOperations(sessions);
	if (sessions.some(({ isRepeated }) => isRepeated)) {
		return sessions.some(({ isInDoubt }) => isInDoubt) ? AT_ONCE : { exactly: SESSIONS_INTERVAL };
	}
	return isBusy ? PROGRESS_INTERVAL : SESSIONS_INTERVAL;
}

async function updateDeadLetters() {
	const summary = await getCounted(`${access.mqttdeadletters.path}/summary`);
	access.mqttdeadletters.values = summary.values;
	showDeadLetterTotal(summary);
	const isRunning = showRun(summary);
	showCauses(summary.groups, isRunning);
	if (summary.runProblem) {
		return { exactly: isRunning ? PROGRESS_INTERVAL : SUMMARY_INTERVAL };
	}
	return isRunning ? PROGRESS_INTERVAL : SUMMARY_INTERVAL;
}

function hideSessions() {
	const text = "The endpoint mqtt is not exposed.";
	showVerdict(null);
	showSessionsUnavailable(`${text} ${access.mqtt.remedy}`);
	showRoutesUnavailable(text);
	showSubscriptionsUnavailable(text);
}

function hideDeadLetters() {
	showCausesUnavailable(`The endpoint mqttdeadletters is not exposed. ${access.mqttdeadletters.remedy}`);
}

function watch(endpoint, update, hide) {
	poll(async () => {
		const overdue = reportIfOverdue(endpoint);
		let interval = SESSIONS_INTERVAL;
		try {
			await loadAccess();
			if (access[endpoint].path) {
				interval = await update();
			}
			else {
				hide();
			}
			reportSuccess(endpoint);
		}
		catch (failure) {
			interval = reportFailure(endpoint, failure) ? AT_ONCE : interval;
		}
		clearTimeout(overdue);
		showLimits();
		return interval;
	});
}

watch("mqtt", updateSessions, hideSessions);
watch("mqttdeadletters", updateDeadLetters, hideDeadLetters);
