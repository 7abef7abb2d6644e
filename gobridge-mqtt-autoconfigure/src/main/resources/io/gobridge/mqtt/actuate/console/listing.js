/*
 * A dialog that lists messages a page at a time, narrows them by a topic filter, and exports them.
 */

import { Dialog, input } from "./dialog.js";
import { button, element, keep, setNotice, setText, setVisible } from "./dom.js";
import { count, shorten } from "./format.js";
import { exportUrl } from "./http.js";
import { createTable } from "./table.js";

const PAGE_SIZE = 20;

export class ListingDialog extends Dialog {

	#options;

	/** Where each page up to the current one starts: after which id, and behind how many messages. */
	#pages = [{ after: null, offset: 0 }];

	#nextPage = null;

	/** Only the answer to the latest request is shown. */
	#requests = 0;

	#table;

	#filter = input({ type: "search", placeholder: "Topic filter, such as sensors/+/temperature", ariaLabel: "Topic filter" });

	#export;

	/** The topic filter of the messages that are shown, or null. */
	topicFilter = null;

	#masked = Object.assign(element("p", "notice"), { hidden: true });

	#empty = element("p", "empty", "Loading…");

	#range = element("span", "muted");

	#previous = button("Previous", () => this.#load(this.#pages.slice(0, -1)));

	#next = button("Next", () => this.#load([...this.#pages, this.#nextPage]));

	#pager = element("div", "pager", this.#range, button("Refresh", () => this.reload()), this.#previous, this.#next);

	/**
	 * Options: columns, createRow(message), optionally loaded(page), the export's path, parameters and
	 * exportName, and fetchPage({ after, limit, topicFilter }), which gives { messages, next, values } and any total.
	 */
	constructor(title, subtitle, options) {
		super(title, subtitle, "wide");
		this.#options = options;
		this.#table = Object.assign(createTable(options.columns), { hidden: true, ariaLabel: title });
		this.#previous.hidden = this.#next.hidden = true;
		this.#filter.addEventListener("change", () => this.#applyFilter());
		this.#filter.addEventListener("input", () => this.#filter.value === "" && this.#applyFilter());
		this.body.append(this.#filter, this.#masked, this.#table, this.#empty);
		this.footer.append(this.#pager);
		this.#export = Object.assign(this.addExport("", options.exportName), { hidden: true });
		this.reload();
	}

	reload() {
		return this.#load(this.#pages);
	}

	#applyFilter() {
		return this.#load(this.#pages.slice(0, 1), this.#filter.value || null);
	}

	async #load(pages, topicFilter = this.topicFilter) {
		const request = ++this.#requests;
		await this.attempt(async () => {
			const { after, offset } = pages.at(-1);
			const page = await this.#options.fetchPage({ after, limit: PAGE_SIZE, topicFilter });
			if (request !== this.#requests) {
				return;
			}
			if (page.messages.length === 0 && pages.length > 1) {
				await this.#load(pages.slice(0, 1));
				return;
			}
			if (pages !== this.#pages) {
				this.body.scrollTop = 0;
			}
			this.#pages = pages;
			this.topicFilter = topicFilter;
			this.#nextPage = page.next && { after: page.next, offset: offset + page.messages.length };
			this.#show(page, offset);
		});
		if (this.#empty.textContent === "Loading…") {
			this.#empty.hidden = true;
		}
	}

	#show(page, offset) {
		const { messages, total, values } = page;
		setNotice(this.#masked, values.shown ? null : `Values are masked, so there is no export. ${values.remedy}`);
		keep(this.#table.tBodies[0], messages, ({ id, runningSince, lastRedrive }) => `${id} ${runningSince} ${lastRedrive?.at}`,
			this.#options.createRow, () => {});
		this.#table.hidden = messages.length === 0;
		const matching = this.topicFilter ? ` matching ${shorten(this.topicFilter, 40)}` : "";
		setNotice(this.#empty, (messages.length === 0) ? `No messages${matching}.` : null);
		const last = offset + messages.length;
		const ofTotal = (total != null) ? ` of ${count(Math.max(total, last))}` : "";
		setText(this.#range, (last > 0) ? `${count(offset + 1)}–${count(last)}${ofTotal}${matching}` : "");
		const { path, parameters } = this.#options;
		this.#export.href = exportUrl(path, { ...parameters, topicFilter: this.topicFilter });
		setVisible(this.#export, values.shown && messages.length > 0);
		[this.#previous, this.#next].forEach((turn) => setVisible(turn, offset > 0 || Boolean(page.next)));
		this.#previous.ariaDisabled = String(offset === 0);
		this.#next.ariaDisabled = String(!page.next);
		this.#options.loaded?.(page);
	}

}
