/*
 * A dialog that lists messages a page at a time.
 */

import { Dialog } from "./dialog.js";
import { button, element, keep, setNotice, setText, setVisible } from "./dom.js";
import { count } from "./format.js";
import { createTable } from "./table.js";

const PAGE_SIZE = 20;

export class ListingDialog extends Dialog {

	#options;

	/** Where each page up to the current one starts: after which id, and behind how many messages. */
	#pages = [{ after: null, offset: 0 }];

	#nextPage = null;

	#table;

	#masked = Object.assign(element("p", "notice"), { hidden: true });

	#empty = element("p", "empty", "Loading…");

	#range = element("span", "muted");

	#previous = button("Previous", () => this.#load(this.#pages.slice(0, -1)));

	#next = button("Next", () => this.#load([...this.#pages, this.#nextPage]));

	#pager = element("div", "pager", this.#range, button("Refresh", () => this.reload()), this.#previous, this.#next);

	/**
	 * Options: columns, createRow(message), loaded(page), and fetchPage({ after, limit }), which gives
	 * { messages, next, total, values }.
	 */
	constructor(title, subtitle, options) {
		super(title, subtitle, "wide");
		this.#options = options;
		this.#table = Object.assign(createTable(options.columns), { hidden: true, ariaLabel: title });
		this.#previous.hidden = this.#next.hidden = true;
		this.body.append(this.#masked, this.#table, this.#empty);
		this.footer.append(this.#pager);
		this.reload();
	}

	reload() {
		return this.#load(this.#pages);
	}

	async #load(pages) {
		await this.attempt(async () => {
			const { after, offset } = pages.at(-1);
			const page = await this.#options.fetchPage({ after, limit: PAGE_SIZE });
			if (page.messages.length === 0 && pages.length > 1) {
				await this.#load(pages.slice(0, 1));
				return;
			}
			if (pages !== this.#pages) {
				this.body.scrollTop = 0;
			}
			this.#pages = pages;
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
		setNotice(this.#empty, (messages.length === 0) ? "No messages." : null);
		const last = offset + messages.length;
		setText(this.#range, (last > 0) ? `${count(offset + 1)}–${count(last)} of ${count(Math.max(total, last))}` : "");
		[this.#previous, this.#next].forEach((turn) => setVisible(turn, offset > 0 || Boolean(page.next)));
		this.#previous.ariaDisabled = String(offset === 0);
		this.#next.ariaDisabled = String(!page.next);
		this.#options.loaded(page);
	}

}
