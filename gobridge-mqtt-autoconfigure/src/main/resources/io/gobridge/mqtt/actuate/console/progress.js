/*
 * Progress bars: the run through dead letters, and the operations on backlogs.
 */

import { access, mayWrite } from "./access.js";
import { $, button, element, keep, setNotice, setText, setTone, setVisible } from "./dom.js";
import { ago, count, failureText, secondsSince, sentence, shorten, simpleName, words } from "./format.js";
import { send } from "./http.js";
import { attempt } from "./toast.js";

/** For how many seconds a bar stays after its end. */
const LINGER = { succeeded: 60, failed: 900 };

const MOST_OPERATIONS = 5;

const TITLES = { REDRIVE: "Redrive", DELETE: "Delete", DISCARD: "Discard", MOVE: "Move", DEAD_LETTER: "Make dead letters" };

function hasFailed({ state, failed }) {
	return state === "FAILED" || failed > 0;
}

function isRecent(task) {
	return !task.endedAt || secondsSince(task.endedAt) < (hasFailed(task) ? LINGER.failed : LINGER.succeeded);
}

function create() {
	return element("li", "", element("p", "title"), element("progress"), element("p", "figures"),
		button("Stop", () => attempt(() => send("POST", access.mqttdeadletters.path, { action: "stop" }), "The run stops.")),
		element("p", "detail"));
}

function update(item, task) {
	const [title, bar, figures, stop, detail] = item.children;
	const done = task.succeeded + task.failed;
	setTone(item, hasFailed(task) ? "bad" : { COMPLETED: "ok" }[task.state]);
	setText(title, `${TITLES[task.action] ?? words(task.action)}: ${task.subject}`);
	bar.ariaLabel = title.textContent;
	bar.max = Math.max(1, task.total ?? 0, done);
	bar.value = (task.state === "COMPLETED") ? bar.max : done;
	setText(figures, [
		`${count(task.succeeded)} of ${count(task.total)} done`,
		task.failed > 0 && `${count(task.failed)} failed`,
		task.endedAt && `${task.state.toLowerCase()} ${ago(task.endedAt)}`
	].filter(Boolean).join(", "));
	setVisible(stop, Boolean(task.stoppable));
	setNotice(detail, shorten(task.detail, 400));
}

function show(list, tasks) {
	keep(list, tasks, ({ action, subject, startedAt }) => `${action} ${subject} ${startedAt}`, create, update);
	return tasks.some(({ state }) => state === "RUNNING");
}

function describeRun(run) {
	const { code, exceptionClass, route, topicFilter } = run.filter;
	return {
		...run,
		subject: [code && words(code), simpleName(exceptionClass), route, topicFilter].filter(Boolean).join(" · ")
			|| "dead letters",
		detail: [sentence(run.message), run.lastFailure && failureText(run.lastFailure)].filter(Boolean).join(" "),
		stoppable: run.state === "RUNNING" && mayWrite("mqttdeadletters")
	};
}

/** Returns whether it is running. */
export function showRun(run) {
	return show($("run"), (run && isRecent(run)) ? [describeRun(run)] : []);
}

/** Returns whether one is running. */
export function showOperations(sessions) {
	const operations = sessions.flatMap(({ name, inbox }) => (inbox?.operations ?? []).map((operation) => ({
		...operation,
		subject: `backlog of ${(sessions.length > 1) ? `${name} / ` : ""}${operation.route}`,
		succeeded: operation.done,
		failed: 0,
		detail: sentence(operation.message)
	})));
	return show($("operations"), operations.filter(isRecent)
		.sort((first, second) => Boolean(first.endedAt) - Boolean(second.endedAt)
			|| Date.parse(second.startedAt) - Date.parse(first.startedAt))
		.slice(0, MOST_OPERATIONS));
}
