/*
 * Asks the application every second for its newest readings, and shows them.
 * Texts that came over MQTT are only ever set as text.
 */

import { draw, swatch } from "./chart.js";
import { showDatabase, showInbox } from "./database.js";
import { startDevice } from "./device.js";
import { $, element, get, keep, notice, reason, say, serverTime, time } from "./page.js";
import { showRepair } from "./replay.js";

const EVERY = 1_000;

/** The chart shows one minute, and two when there is something to show. */
const SPANS = [60_000, 120_000];

const LONGEST = SPANS[1];

/** A site that says nothing for so long is shown as quiet. */
const QUIET = 10_000;

const TABLE_ROWS = 30;

/** Of each site its readings, each once, and the number that its style comes from. */
const sites = new Map();

function freeIndex() {
	const taken = new Set([...sites.values()].map(({ index }) => index));
	let index = 0;
	while (taken.has(index)) {
		index++;
	}
	return index;
}

/** Takes over what is new; forgets what has left both the chart and the answer, and rows that have changed. */
function remember(readings) {
	for (const name of readings.map(({ site }) => site).sort()) {
		if (!sites.has(name)) {
			sites.set(name, { site: name, index: freeIndex(), readings: new Map() });
		}
	}
	const listed = new Set();
	for (const { site, celsius, receivedAt } of [...readings].reverse()) {
		const key = `${receivedAt} ${celsius}`;
		listed.add(`${site} ${key}`);
		sites.get(site).readings.set(key, { site, celsius, at: Date.parse(receivedAt) });
	}
	const oldest = serverTime() - LONGEST;
	const firstListed = Date.parse(readings.at(-1)?.receivedAt);
	for (const [name, site] of sites) {
		for (const [key, { at }] of site.readings) {
			if ((at < oldest || at >= firstListed) && !listed.has(`${name} ${key}`)) {
				site.readings.delete(key);
			}
		}
		if (site.readings.size === 0) {
			sites.delete(name);
		}
	}
}

/** The readings of all sites since a time, from old to new; sites without any are left out. */
function since(oldest) {
	return [...sites.values()]
		.map(({ site, index, readings }) => ({ site, index,
			readings: [...readings.values()].filter(({ at }) => at >= oldest).sort((a, b) => a.at - b.at) }))
		.filter(({ readings }) => readings.length > 0);
}

function degrees(celsius) {
	return celsius.toFixed(1).replace("-", "−");
}

function showSites() {
	keep($("sites"), since(0), ({ site }) => site, ({ site, index }) => {
		const tile = element("li", "");
		tile.dataset.site = site;
		const name = element("div", "", "name");
		name.append(swatch(index), element("span", site));
		const value = element("div", "", "value");
		value.append(element("span", ""), element("small", " °C"));
		tile.append(name, value);
		return tile;
	}, (tile, { readings }) => {
		const last = readings[readings.length - 1];
		say(tile.querySelector(".value span"), degrees(last.celsius));
		const quiet = serverTime() - last.at > QUIET;
		tile.classList.toggle("quiet", quiet);
		say(tile.querySelector(".value small"), quiet ? ` °C at\u00a0${time.format(last.at)}` : " °C");
	});
}

function showTable() {
	const newest = since(0).flatMap(({ readings }) => readings)
		.sort((a, b) => b.at - a.at)
		.slice(0, TABLE_ROWS);
	$("table").replaceChildren(...newest.map(({ site, celsius, at }) => {
		const row = document.createElement("tr");
		row.append(element("td", time.format(at)), element("td", site), element("td", degrees(celsius), "number"));
		return row;
	}));
}

function showChart() {
	const now = serverTime();
	const series = since(now - LONGEST);
	const oldest = Math.min(...series.map(({ readings }) => readings[0].at));
	const span = SPANS.find((candidate) => oldest >= now - candidate) ?? LONGEST;
	const texts = series.map(({ site, readings }) => {
		const values = readings.map(({ celsius }) => celsius);
		return `${site}: ${degrees(values[values.length - 1])} degrees now, between ${degrees(Math.min(...values))} and ${
			degrees(Math.max(...values))} before.`;
	});
	$("chart-description").textContent = texts.join(" ") || "No readings in the last two minutes.";
	draw($("chart"), series, now, span);
}

async function readings() {
	try {
		remember(await get("readings"));
		notice($("readings-notice"));
	}
	catch (failure) {
		notice($("readings-notice"), `New readings cannot be fetched: ${reason(failure)}.`);
	}
	showSites();
	showChart();
	if (document.querySelector("details").open) {
		showTable();
	}
}

async function repeat(task) {
	const begun = performance.now();
	await task();
	setTimeout(repeat, Math.max(0, EVERY - (performance.now() - begun)), task);
}

new ResizeObserver(showChart).observe($("chart-frame"));
document.querySelector("details").addEventListener("toggle", showTable);
startDevice();
repeat(readings);
repeat(showInbox);
repeat(showDatabase);
repeat(showRepair);
