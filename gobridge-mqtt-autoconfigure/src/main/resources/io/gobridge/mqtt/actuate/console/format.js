/*
 * Formats numbers, durations, times and names.
 */

import { serverTime } from "./http.js";

/** Sorts site-2 before site-10. */
export const NAMES = new Intl.Collator("en", { numeric: true });

export const NONE = "–";

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

const CLOCK = { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" };

const TIME = new Intl.DateTimeFormat("en", CLOCK);

const DATE_AND_TIME = new Intl.DateTimeFormat("en", { month: "short", day: "numeric", ...CLOCK });

/** What the page says for the endpoint's names of fields. */
const PAGE_TERMS = [
	[/(Field )?'from'/g, "“From”"],
	[/Field 'until'/g, "“Until”"],
	[/Field 'topic'/g, "The topic"],
	[/Field 'topicFilter'/g, "The topic filter"],
	[/Ask for a new token/g, "Count again"],
	[/inbox\.operations shows its end/g, "it has ended"],
	[/(?<=it is now )\S+Z/g, (instant) => time(instant)]
];

export function count(value) {
	return (value != null) ? WHOLE.format(value) : NONE;
}

export function plural(value, noun) {
	return `${count(value)} ${noun}${value === 1 ? "" : "s"}`;
}

export function rate(perSecond) {
	if (perSecond == null) {
		return NONE;
	}
	return `${(perSecond > 0 && perSecond < 10) ? perSecond.toFixed(1) : count(perSecond)}/s`;
}

export function bytes(value) {
	const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
	const scaled = value / 1024 ** power;
	return `${(power > 0 && scaled < 10) ? scaled.toFixed(1) : count(scaled)} ${["B", "KB", "MB", "GB", "TB"][power]}`;
}

/** The seconds of a duration such as PT1M2.5S. */
export function secondsOf(isoDuration) {
	return [...isoDuration.matchAll(/([\d.]+)([HMS])/g)]
		.reduce((sum, [, value, unit]) => sum + value * { H: 3600, M: 60, S: 1 }[unit], 0);
}

export function secondsSince(instant) {
	return Math.max(0, (serverTime() - Date.parse(instant)) / 1000);
}

export function duration(seconds) {
	if (seconds == null) {
		return NONE;
	}
	const [size, unit] = [[86_400, "d"], [3_600, "h"], [60, "min"]].find(([length]) => seconds >= 2 * length) ?? [1, "s"];
	return `${count(Math.floor(seconds / size))} ${unit}`;
}

export function ago(instant) {
	return `${duration(secondsSince(instant))} ago`;
}

/** In the browser's time zone, with the date unless it is today. */
export function time(instant) {
	const date = new Date(instant);
	return ((date.toDateString() === new Date(serverTime()).toDateString()) ? TIME : DATE_AND_TIME).format(date);
}

/** Rewrites a refusal, which the endpoint words for scripts, with the page's labels and the browser's time zone. */
export function inPageTerms(refusal) {
	return PAGE_TERMS.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), refusal);
}

/** Turns CONVERSION_FAILED into "Conversion failed". */
export function words(constant) {
	return constant[0] + constant.slice(1).toLowerCase().replaceAll("_", " ");
}

/** Capitalizes a first word, but not a key or a topic. */
export function sentence(text) {
	return text ? text.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase()) + (/[.!?]$/.test(text) ? "" : ".") : "";
}

export function simpleName(className) {
	return className?.replace(/.*[.$](?=\D)/, "") ?? "";
}

/** The class of an exception and the line that threw it, without their packages. */
export function causeText({ exceptionClass, line }) {
	return simpleName(exceptionClass) + (line ? ` at ${line.replace(/^[^(]*\.(?=[^.(]+\.[^.(]+\()/, "")}` : "");
}

export function shorten(text, length) {
	return (text.length > length) ? `${text.slice(0, length)}…` : text;
}

/**
 * Shortens the messages of an exception and its causes, which "; " separates. The later sentences of the outer ones go
 * first, since they are advice; then the middle, since the end names the root cause and its host.
 */
export function abridge(text, length) {
	if (text.length <= length) {
		return text;
	}
	const brief = text.replace(/\. [^;]*; /g, " … ");
	const head = Math.floor(length / 3);
	const cut = brief.length - (length - head);
	if (cut <= head) {
		return brief;
	}
	// The end begins with a whole clause, if one starts a little earlier.
	const clause = Math.max(brief.lastIndexOf("; ", cut), brief.lastIndexOf(": ", cut)) + 2;
	const tail = (clause > Math.max(head, cut - head)) ? brief.slice(clause) : brief.slice(cut).replace(/^\S{0,20}\s/, "");
	return `${brief.slice(0, head).replace(/\s\S{0,20}$/, "")} … ${tail}`;
}

/** A dead letter's failure for a list. A failed conversion stays whole, since its later sentences are the remedy. */
export function failureExcerpt(code, text) {
	return (code === "CONVERSION_FAILED") ? shorten(text, 1_000) : abridge(text, 270);
}

/** The first few of a list, and how many follow. */
export function some(names, limit = 3) {
	return names.slice(0, limit).join(", ") + ((names.length > limit) ? ` and ${count(names.length - limit)} more` : "");
}

/** A failed redrive, as a record, a group or a run reports it. */
export function failureText({ message, exceptionClass, exceptionMessage }) {
	const exception = [simpleName(exceptionClass), exceptionMessage].filter(Boolean).join(": ");
	return [sentence(message), exception].filter(Boolean).join(" ");
}
