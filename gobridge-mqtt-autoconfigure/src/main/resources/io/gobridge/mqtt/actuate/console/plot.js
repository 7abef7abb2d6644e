/*
 * The small plot of a route: its rate as a line over its backlog as an area, each on its own scale.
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
		node("title", {}), node("path", { class: "backlog" }), node("path", { class: "rate" }));
}

function curve(samples, figure) {
	const known = samples.filter((sample) => sample[figure] != null);
	const peak = Math.max(0, ...known.map((sample) => sample[figure]));
	const top = Math.max(LOWEST_TOP[figure], peak);
	const points = known.map((sample) => [100 - 100 * (samples.at(-1).at - sample.at) / SPAN, 100 - 100 * sample[figure] / top]
		.map((coordinate) => coordinate.toFixed(1)));
	return { peak, start: points[0]?.[0], line: points.join("L") };
}

export function drawPlot(plot, samples) {
	const [title, area, line] = plot.children;
	const backlog = curve(samples, "backlog");
	const handled = curve(samples, "rate");
	area.setAttribute("d", backlog.line && `M${backlog.start},100L${backlog.line}V100z`);
	line.setAttribute("d", handled.line && `M${handled.line}`);
	title.textContent = `Peaks of the last two minutes: rate ${rate(handled.peak)}, backlog ${count(backlog.peak)}`;
}
