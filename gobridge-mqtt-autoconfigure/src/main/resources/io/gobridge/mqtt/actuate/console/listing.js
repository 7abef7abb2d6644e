/*
 * A list in a dialog: a page at a time, narrowed by a topic filter, and live or with an export.
 */

import { exportLink, input } from "./dialog.js";
import { button, element, keep, setNotice, setText, setTone, setVisible } from "./dom.js";
import { count, sentence, shorten } from "./format.js";
import { Freshness } from "./freshness.js";
import { RequestError, exportUrl } from "./http.js";
import { poll } from "./poller.js";
import { createTable } from "./table.js";

const PAGE_SIZE = 20;

const LIVE_INTERVAL = 2_000;

/** A wildcard is a whole level, and # is the last one. The endpoint may refuse further filters. */
const WELL_FORMED = /^(([^/+#]*|\+)\/)*([^/+#]*|\+|#)$/;

export class Listing {

	#dialog;

	#options;

	/** Where each page up to the current one starts: after which position, and behind how many items. */
	#pages = [{ after: null, offset: 0 }];

	#nextPage = null;

	/** Only the answer to the latest request is shown. */
	#requests = 0;

	/** Whether the user's last request has succeeded. A live update must neither overtake it nor hide its error. */
	#isSettled = false;

	#isFrozen = false;

	#freshness = new Freshness();

	#table;

	#filter = input({ type: "search", placeholder: "Topic filter, such as sensors/+/temperature", ariaLabel: "Topic filter" });

	#export;

	#actions = [];

	/** The topic filter of the items that are shown, or null. The field may have another one already. */
	#shownFilter = null;

	/** The last topic filter that the endpoint has refused. */
	#refusedFilter;

	/** Says why an action is disabled. */
	#hint = Object.assign(element("p", "notice"), { hidden: true, role: "status" });

	#notice = Object.assign(element("p", "notice"), { hidden: true });

	#empty = element("p", "empty", "Loading…");

	#range = element("span", "muted");

	#freeze = button("Freeze", () => {
		this.#isFrozen = !this.#isFrozen;
		setText(this.#freeze, this.#isFrozen ? "Follow" : "Freeze");
		return this.#isFrozen || this.reload();
	});

	#previous = button("Previous", () => this.#load(this.#pages.slice(0, -1)));

	#next = button("Next", () => this.#load([...this.#pages, this.#nextPage]));

	/**
	 * Options: label, noun, columns, keyOf(item) for as long as a row stays the same, createRow(item, page), and
	 * fetchPage({ after, limit, topicFilter }), which gives { items, next } and any total, note, notice and its tone.
	 * Optionally updateRow(row, item). Optionally livePages, the number of pages that keep themselves current; or exported
	 * with path, parameters and name, and a page then has values.
	 */
	constructor(dialog, options) {
		this.#dialog = dialog;
		this.#options = options;
		this.label = options.label;
		this.#table = Object.assign(createTable(options.columns), { hidden: true, ariaLabel: options.label });
		this.#previous.hidden = this.#next.hidden = true;
		this.#filter.addEventListener("change", () => this.#applyFilter());
		this.#filter.addEventListener("input", () => {
			this.#updateActions();
			return this.#filter.value === "" && this.#applyFilter();
		});
		this.body = [this.#filter, this.#hint, this.#notice, this.#table, this.#empty];
		this.footer = [element("div", "pager", this.#range, options.livePages ? this.#freeze : button("Refresh", () => this.reload()),
			this.#previous, this.#next)];
		if (options.exported) {
			this.#export = Object.assign(exportLink("", options.exported.name), { hidden: true });
			this.footer.push(this.#export);
		}
		if (options.livePages) {
			dialog.closed.then(poll(() => this.#follow().then(() => LIVE_INTERVAL)));
		}
	}

	/**
	 * Adds a button for all items that the filter in the field selects, even if the list does not show them yet. The dialog
	 * closes if ask(topicFilter) resolves to true. An action that takesAll has no filter, so it needs an empty field.
	 * One that needsItems is hidden while the list is empty.
	 */
	addAction(label, ask, { className, takesAll = false, needsItems = true } = {}) {
		const action = button(label,
			() => this.#dialog.attempt(async () => await ask(this.#typedFilter) && this.#dialog.close()), className);
		action.hidden = true;
		this.#actions.push({ action, takesAll, needsItems });
		this.footer.push(action);
	}

	get #typedFilter() {
		return this.#filter.value || null;
	}

	#updateActions() {
		const topicFilter = this.#typedFilter;
		const isInvalid = Boolean(topicFilter) && (!WELL_FORMED.test(topicFilter) || topicFilter === this.#refusedFilter);
		const { exported } = this.#options;
		this.#filter.ariaInvalid = String(isInvalid);
		this.#actions.forEach(({ action, takesAll }) => action.ariaDisabled = String(isInvalid || (takesAll && Boolean(topicFilter))));
		const disabled = this.#actions.map(({ action }) => action).filter(({ hidden, ariaDisabled }) => !hidden && ariaDisabled === "true");
		setNotice(this.#hint, disabled.length > 0 && (isInvalid ? "Actions need a valid topic filter."
			: `Clear the filter to use ${disabled.map(({ textContent }) => textContent).join(" or ")}: that takes all ${this.#options.noun}.`));
		if (exported) {
			this.#export.href = exportUrl(exported.path, { ...exported.parameters, topicFilter });
			this.#export.ariaDisabled = String(isInvalid);
			if (isInvalid) {
				this.#export.removeAttribute("href");
			}
		}
	}

	reload() {
		return this.#load(this.#pages);
	}

	narrowTo(topicFilter) {
		this.#filter.value = topicFilter;
		return this.#applyFilter();
	}

	#applyFilter() {
		return this.#load(this.#pages.slice(0, 1));
	}

	/** Takes the filter in the field, and begins with the first page if that is a new one. */
	async #load(pages) {
		const topicFilter = this.#typedFilter;
		this.#isSettled = false;
		this.#updateActions();
		await this.#dialog.attempt(() => this.#fetch((topicFilter === this.#shownFilter) ? pages : pages.slice(0, 1), topicFilter)
			.catch((failure) => {
				if (failure.status === 400) {
					this.#refusedFilter = topicFilter;
					this.#updateActions();
				}
				throw failure;
			}));
		if (this.#empty.textContent === "Loading…") {
			this.#empty.hidden = true;
		}
	}

	async #follow() {
		if (!this.#isSettled || this.#isFrozen || this.#pages.length > this.#options.livePages || !this.#table.isConnected) {
			return;
		}
		try {
			await this.#fetch(this.#pages, this.#shownFilter);
		}
		catch (failure) {
			if (!(failure instanceof RequestError)) {
				throw failure;
			}
			this.#freshness.fail(failure.isTransient);
			if (this.#freshness.isStale) {
				this.#showNotice(`This list is not current. ${sentence(failure.message)}`, "bad");
			}
		}
	}

	async #fetch(pages, topicFilter) {
		const request = ++this.#requests;
		const { after, offset } = pages.at(-1);
		const page = await this.#options.fetchPage({ after, limit: PAGE_SIZE, topicFilter });
		// While it is settled, only a live update can be under way.
		if (request !== this.#requests || (this.#isSettled && this.#isFrozen)) {
			return;
		}
		if (page.items.length === 0 && pages.length > 1) {
			await this.#fetch(pages.slice(0, 1), topicFilter);
			return;
		}
		if (pages !== this.#pages) {
			this.#dialog.body.scrollTop = 0;
		}
		this.#pages = pages;
		this.#shownFilter = topicFilter;
		this.#nextPage = page.next && { after: page.next, offset: offset + page.items.length };
		this.#isSettled = true;
		this.#freshness.succeed();
		this.#show(page, offset);
	}

	#showNotice(text, tone) {
		setNotice(this.#notice, text);
		setTone(this.#notice, tone);
	}

	#show(page, offset) {
		const { noun, keyOf, createRow, updateRow = () => {}, exported, livePages } = this.#options;
		const { items, total, note, values } = page;
		this.#showNotice((exported && !values.shown) ? `Values are masked, so there is no export. ${values.remedy}` : page.notice,
			page.tone);
		keep(this.#table.tBodies[0], items, keyOf, (item) => createRow(item, page), updateRow);
		this.#table.hidden = items.length === 0;
		const selection = (this.#shownFilter ? ` matching ${shorten(this.#shownFilter, 40)}` : "") + (note ? ` ${note}` : "");
		setNotice(this.#empty, (items.length === 0) ? `No ${noun}${selection}.` : null);
		const last = offset + items.length;
		const ofTotal = (total != null) ? ` of ${count(Math.max(total, last))}` : "";
		setText(this.#range, (last > 0) ? `${count(offset + 1)}–${count(last)}${ofTotal}${selection}` : "");
		if (exported) {
			setVisible(this.#export, values.shown && items.length > 0);
		}
		this.#actions.forEach(({ action, needsItems }) => setVisible(action, items.length > 0 || !needsItems));
		this.#updateActions();
		setVisible(this.#freeze, this.#pages.length <= livePages);
		[this.#previous, this.#next].forEach((turn) => setVisible(turn, offset > 0 || Boolean(page.next)));
		this.#previous.ariaDisabled = String(offset === 0);
		this.#next.ariaDisabled = String(!page.next);
	}

}
