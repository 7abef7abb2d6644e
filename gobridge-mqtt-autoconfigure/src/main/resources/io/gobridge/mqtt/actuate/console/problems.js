/*
 * The problems of a session: one box for each reason, which is short until it is opened.
 */

import { askToSkipStuck, maySkip } from "./backlog.js";
import { button, element, keep, setNotice, setText, setTone, setVisible } from "./dom.js";
import { abridge, count, duration, secondsSince, sentence, shorten, some, words } from "./format.js";
import { createStack, setFrames } from "./stack.js";

/** Characters of a problem and of its remedy in a closed box. */
const BRIEF = 200;

/** Problems in an open box. */
const LIMIT = 100;

function groupByReason(session, problems) {
	const groups = new Map();
	for (const problem of problems) {
		const { reason, tone = "warn" } = problem;
		if (!groups.has(reason)) {
			groups.set(reason, { session, reason, tone, problems: [] });
		}
		groups.get(reason).problems.push(problem);
	}
	return [...groups.values()];
}

function createEntry() {
	const entry = element("li", "", element("div", "", element("p"), element("p", "remedy"), createStack("Stack")),
		button("Skip", () => askToSkipStuck(entry.problem), "danger"));
	return entry;
}

function updateEntry(entry, problem) {
	const [texts, skip] = entry.children;
	const [text, remedy, stack] = texts.children;
	entry.problem = problem;
	setText(text, problem.text);
	setNotice(remedy, problem.advice);
	setVisible(stack, problem.stack?.length > 0);
	setFrames(stack, problem.stack ?? []);
	setVisible(skip, Boolean(problem.skip) && maySkip(problem));
	skip.ariaLabel = problem.skip ? `Skip the message of route ${problem.skip.route}` : null;
}

function createBox() {
	const toggle = button("", () => {
		box.isOpen = !box.isOpen;
		updateBox(box, box.group);
	});
	const box = element("li", "problem", element("p", "reason", element("strong"), element("span", "muted"), toggle),
		element("div", "", element("ul"), element("p", "others muted")));
	box.isOpen = false;
	return box;
}

function describeOthers(others) {
	const subjects = others.map(({ subject }) => subject).filter(Boolean);
	return (subjects.length === others.length) ? `Also ${shorten(some(subjects), BRIEF)}` : `And ${count(others.length)} more`;
}

function updateBox(box, group) {
	const { session, reason, tone, problems } = group;
	const [[name, age, toggle], [list, note]] = [...box.children].map(({ children }) => children);
	const longest = problems.reduce((most, { since }) => since ? Math.max(most, secondsSince(since)) : most, null);
	const fit = (text, cut) => (box.isOpen || !text) ? text : cut(text, BRIEF);
	const shown = problems.slice(0, box.isOpen ? LIMIT : 1);
	const others = problems.slice(shown.length);
	box.group = group;
	setTone(box, tone);
	setText(name, words(reason));
	setText(age, (longest != null) ? `for ${duration(longest)}` : problems[0].when ?? "");
	keep(list, shown.map((problem, index) => ({
		...problem,
		session,
		text: fit(sentence(problem.problem), abridge),
		// Problems in a row share a remedy that is the same.
		advice: (problem.remedy === shown[index + 1]?.remedy) ? null : fit(problem.remedy, shorten)
	})), ({ subject }) => subject ?? "", createEntry, updateEntry);
	setNotice(note, (others.length > 0) ? describeOthers(others) : null);
	setVisible(toggle, problems.length > 1 || [sentence(problems[0].problem), problems[0].remedy].some((text) => text?.length > BRIEF));
	setText(toggle, box.isOpen ? "Show less" : "Show more");
	toggle.ariaExpanded = String(box.isOpen);
}

export function showProblems(list, session, problems) {
	keep(list, groupByReason(session, problems), ({ reason }) => reason, createBox, updateBox);
}
