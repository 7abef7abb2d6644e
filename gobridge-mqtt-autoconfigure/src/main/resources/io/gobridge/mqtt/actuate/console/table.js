/*
 * A section's table: searchable, and with a bounded number of rows however many items there are.
 */

import { button, element, keep, setNotice, setText, setVisible } from "./dom.js";
import { count } from "./format.js";

/** A table whose columns are [label, class name]. A narrow screen shows each label in its cell. */
export function createTable(columns) {
	const headers = columns.map(([label, className]) => Object.assign(
		element("th", className, (className === "actions") ? element("span", "unseen", label) : label), { scope: "col" }));
	return element("table", "", element("thead", "", element("tr", "", ...headers)), element("tbody"));
}

/** A row with one list of children for each column. */
export function createRow(columns, ...contents) {
	return element("tr", "", ...columns.map(([label, className], index) => {
		const cell = element("td", className, ...contents[index] ?? []);
		cell.dataset.label = label;
		return cell;
	}));
}

export class PagedTable {

	#options;

	#items = [];

	#emptyText = "Loading…";

	#page = 0;

	#total = element("span", "total");

	#search = element("input");

	#table;

	#empty = element("p", "empty");

	#range = element("span", "muted");

	#previous = button("Previous", () => this.#turn(-1));

	#next = button("Next", () => this.#turn(1));

	#pager = element("div", "pager", this.#range, this.#previous, this.#next);

	/**
	 * Options: noun, pageSize, columns, textOf(item) for the search, create(current) and update(row, item).
	 * An item has a key; current() gives a row's latest item.
	 */
	constructor(section, options) {
		this.#options = options;
		this.#table = createTable(options.columns);
		this.#table.setAttribute("aria-labelledby", section.querySelector("h2").id);
		Object.assign(this.#search, { type: "search", placeholder: "Search", ariaLabel: `Search ${options.noun}` });
		this.#search.addEventListener("input", () => this.#turn(-this.#page));
		section.querySelector(".heading").append(this.#total, this.#search);
		section.append(this.#table, this.#empty, this.#pager);
		this.#render();
	}

	show(items, emptyText) {
		this.#items = items;
		this.#emptyText = emptyText;
		this.#render();
	}

	#turn(pages) {
		this.#page += pages;
		this.#render();
	}

	#render() {
		const { noun, pageSize, textOf } = this.#options;
		const query = this.#search.value.trim().toLowerCase();
		const found = query ? this.#items.filter((item) => textOf(item).toLowerCase().includes(query)) : this.#items;
		const lastPage = Math.max(0, Math.ceil(found.length / pageSize) - 1);
		this.#page = Math.min(this.#page, lastPage);
		const first = this.#page * pageSize;
		const shown = found.slice(first, first + pageSize);
		this.#renderRows(shown);
		setNotice(this.#total, (this.#items.length > 0) ? count(this.#items.length) : null);
		setVisible(this.#search, this.#items.length > pageSize || this.#search.value !== "");
		const emptyText = (this.#items.length > 0) ? `No ${noun} match the search.` : this.#emptyText;
		setNotice(this.#empty, (shown.length === 0) ? emptyText : null);
		setVisible(this.#pager, lastPage > 0);
		setText(this.#range, `${count(first + 1)}–${count(first + shown.length)} of ${count(found.length)}`);
		this.#previous.ariaDisabled = String(this.#page === 0);
		this.#next.ariaDisabled = String(this.#page === lastPage);
	}

	#renderRows(items) {
		const { create, update } = this.#options;
		keep(this.#table.tBodies[0], items, ({ key }) => key, () => {
			const row = create(() => row.item);
			return row;
		}, (row, item) => {
			row.item = item;
			update(row, item);
		});
		this.#table.hidden = items.length === 0;
	}

}
