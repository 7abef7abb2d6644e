/*
 * Progress bars: the run through dead letters, and the operations on backlogs.
 */

import { access, mayWrite } from "./access.js";
import { $, button, element, keep, setNotice, setText, setTone, setVisible } from "./dom.js";
import { ago, count, failureText, secondsSince, sentence, shorten, simpleName, time, words } from "./format.js";
import { Freshness } from "./freshness.js";
import { send, serverTime } from "./http.js";
import { askToStopReplay } from "./replay.js";
import { attempt } from "./toast.js";

/** For how many seconds a bar stays after its end. */
const LINGER = { succeeded: 60, failed: 900 };

const MOST_OPERATIONS = 5;

const TITLES = { REDRIVE: "Redrive", DELETE: "Delete", DISCARD: "Discard", MOVE: "Move", REPLAY: "Replay",
	DEAD_LETTER: "Make dead letters" };

/** The last run that was reported, or null. */
let lastRun = null;

const runFreshness = new Freshness();

function hasFailed({ state, failed }) {
	return state === "FAILED" || state === "INTERRUPTED" || failed > 0;
}

function isRecent(task) {
	return !task.endedAt || secondsSince(task.endedAt) < (hasFailed(task) ? LINGER.failed : LINGER.succeeded);
}

function rangeOf({ from, until }) {
	return [from && `from ${time(from)}`, until && `until ${time(until)}`].filter(Boolean).join(" ");
}

function create(task) {
	return element("li", "", element("p", "title", element("span"), " ", element("code"), " ", element("span")), element("progress"), element("p", "figures"),
		button("Stop", task.stop), element("p", "detail"));
}

function update(item, task) {
	const [title, bar, figures, stop, detail] = item.children;
	const done = task.succeeded + task.failed;
	setTone(item, hasFailed(task) ? "bad" : { COMPLETED: "ok" }[task.state]);
	[`${TITLES[task.action] ?? words(task.action)}: ${task.subject}`, shorten(task.topicFilter ?? "", 200), rangeOf(task)]
		.forEach((text, index) => setText(title.children[index], text));
	bar.ariaLabel = title.textContent.trim();
	bar.max = Math.max(1, task.total ?? 0, done);
	bar.value = (task.state === "COMPLETED") ? bar.max : done;
	setText(figures, [
		`${count(task.succeeded)} of ${count(task.total)} done`,
		task.failed > 0 && `${count(task.failed)} failed`,
		task.isWaiting && "waits until the route is resumed",
		task.asOf && `as of ${time(task.asOf)}`,
		task.endedAt && `${task.state.toLowerCase()} ${ago(task.endedAt)}`
	].filter(Boolean).join(", "));
	setVisible(stop, Boolean(task.stoppable));
	setNotice(detail, shorten(task.detail, 400));
}

function show(list, tasks) {
	keep(list, tasks, ({ action, subject, startedAt }) => `${action} ${subject} ${startedAt}`, create, update);
	return tasks.some(({ state, isWaiting }) => state === "RUNNING" && !isWaiting);
}

function describeRun(run) {
	const { code, exceptionClass, session, route, topicFilter } = run.filter;
	return {
		...run,
		subject: [code && words(code), simpleName(exceptionClass), route ?? (session && `session ${session}`), topicFilter]
			.filter(Boolean).join(" · ") || "dead letters",
		detail: [run.keyReusedLeft > 0 && `Left alone: ${count(run.keyReusedLeft)} with a reused key, which need a redrive of their own cause.`,
			sentence(run.message), run.lastFailure && failureText(run.lastFailure)].filter(Boolean).join(" "),
		stoppable: run.state === "RUNNING" && mayWrite("mqttdeadletters"),
		stop: () => attempt(() => send("POST", access.mqttdeadletters.path, { action: "stop" }), "The run stops.")
	};
}

/** A run is in the memory of a process, so the next one does not know it, or knows only an earlier run. */
function follow(run) {
	const isForgotten = ["RUNNING", "INTERRUPTED"].includes(lastRun?.state)
		&& (!run || (run.endedAt && Date.parse(run.endedAt) < Date.parse(lastRun.startedAt)));
	if (!isForgotten) {
		return run;
	}
	return { ...lastRun, state: "INTERRUPTED", endedAt: lastRun.endedAt ?? new Date(serverTime()).toISOString(),
		message: "The process of this run has ended, or no longer leads. "
			+ "The run may have got further than shown; start a new run for the rest" };
}

/** Returns whether it is running. With a runProblem, the answer lacks the run or a part of it. */
export function showRun({ run, runProblem }) {
	if (runProblem) {
		lastRun ??= run;
		runFreshness.fail();
	}
	else {
		lastRun = follow(run);
		runFreshness.succeed();
	}
	const doubt = runFreshness.isStale && lastRun?.state === "RUNNING" && { asOf: runFreshness.updatedAt, message: runProblem };
	return show($("run"), (lastRun && isRecent(lastRun)) ? [describeRun({ ...lastRun, ...doubt })] : []);
}

/** The endpoint reports a stopped replay as completed, and only its message tells the difference. */
function stateOf({ action, state, message }) {
	return (action === "REPLAY" && state === "COMPLETED" && message?.includes("stopped")) ? "STOPPED" : state;
}

/** Returns whether one is running. */
export function showOperations(sessions) {
	const operations = sessions.flatMap(({ name, routes, inbox, isStale, updatedAt }) => (inbox?.operations ?? []).map((operation) => ({
		...operation,
		subject: `${(operation.action === "REPLAY") ? "route" : "backlog of"} ${(sessions.length > 1) ? `${name} / ` : ""}${operation.route}`,
		state: stateOf(operation),
		isWaiting: operation.action === "REPLAY" && operation.state === "RUNNING"
			&& routes.some(({ id, state }) => id === operation.route && state === "PAUSED"),
		succeeded: operation.done,
		failed: 0,
		asOf: isStale && !operation.endedAt && updatedAt,
		detail: sentence(operation.message),
		stoppable: operation.action === "REPLAY" && operation.state === "RUNNING" && !isStale && mayWrite("mqtt"),
		stop: () => askToStopReplay({ session: name, id: operation.route })
	})));
	return show($("operations"), operations.filter(isRecent)
		.sort((first, second) => Boolean(first.endedAt) - Boolean(second.endedAt)
			|| Date.parse(second.startedAt) - Date.parse(first.startedAt))
		.slice(0, MOST_OPERATIONS));
}
