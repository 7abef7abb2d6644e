/*
 * The small plot of a route: its rate as a line over its backlog as an area, each on its own scale.
 * A dashed line marks a change of leader.
 */

import { count, rate } from "./format.js";
import { SPAN } from "./history.js";

/** The lowest tops of the scales, so that a single message is no peak. */
const LOWEST_TOP = { rate: 5, backlog: 30 };

function node(name, attributes, ...children) {
	const created = document.createElementNS("http://www.w3.org/2000/svg", name);
	Object.entries(attributes).forEach(([attribute, value]) => created.setAttribute(attribute, value));
	created.append(...children);
	return created;
}

export function createPlot() {
	return node("svg", { class: "plot", role: "img", viewBox: "0 0 100 100", preserveAspectRatio: "none" },
		node("title", {}), node("path", { class: "backlog" }), node("path", { class: "rate" }), node("path", { class: "change" }));
}

function xOf(samples, { at }) {
	return (100 - 100 * (samples.at(-1).at - at) / SPAN).toFixed(1);
}

/** The peak of a figure, and its stretches of points between the gaps. */
function curve(samples, figure) {
	const peak = Math.max(0, ...samples.map((sample) => sample[figure] ?? 0));
	const top = Math.max(LOWEST_TOP[figure], peak);
	const stretches = [[]];
	for (const sample of samples) {
		if (sample[figure] == null || sample.followsGap) {
			stretches.push([]);
		}
		if (sample[figure] != null) {
			stretches.at(-1).push([xOf(samples, sample), (100 - 100 * sample[figure] / top).toFixed(1)]);
		}
	}
	return { peak, stretches: stretches.filter((points) => points.length > 0) };
}

export function drawPlot(plot, samples) {
	const [title, area, line, marks] = plot.children;
	const backlog = curve(samples, "backlog");
	const handled = curve(samples, "rate");
	const changes = samples.filter(({ isNewLeader }) => isNewLeader);
	area.setAttribute("d", backlog.stretches.map((points) => `M${points[0][0]},100L${points.join("L")}V100z`).join(""));
	line.setAttribute("d", handled.stretches.map((points) => `M${points.join("L")}`).join(""));
	marks.setAttribute("d", changes.map((sample) => `M${xOf(samples, sample)},0V100`).join(""));
	title.textContent = `Peaks of the last two minutes: rate ${rate(handled.peak)}, backlog ${count(backlog.peak)}`
		+ ((changes.length > 0) ? ". The leader changed at the dashed line" : "");
}
