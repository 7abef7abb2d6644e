/*
 * Builds and updates elements. Strings become text nodes, never markup.
 */

export const $ = (id) => document.getElementById(id);

/** The nodes of a text that may be a topic. Browsers do not wrap after a slash or underscore, and would break a word instead. */
export function breakable(text) {
	return (text ?? "").split(/(?<=[/_])/).flatMap((part) => [document.createElement("wbr"), part]).slice(1);
}

/** Topics are shown as code. */
function nodesOf(parent, child) {
	return (parent.localName === "code" && typeof child === "string") ? breakable(child) : [child];
}

/** Leaves out children that are null, undefined or false. */
export function element(name, className, ...children) {
	const created = document.createElement(name);
	if (className) {
		created.className = className;
	}
	created.append(...children.filter((child) => child != null && child !== false).flatMap((child) => nodesOf(created, child)));
	return created;
}

/** Ignores clicks while its action runs. It is not disabled meanwhile, since it would lose the focus. */
export function button(label, action, className) {
	const created = element("button", className, label);
	created.type = "button";
	created.addEventListener("click", async () => {
		if (created.ariaDisabled === "true" || created.ariaBusy === "true") {
			return;
		}
		created.ariaBusy = "true";
		try {
			await action();
		}
		finally {
			created.ariaBusy = null;
		}
	});
	return created;
}

/** Writes only a change, so that a selection stays and nothing is read aloud twice. */
export function setText(target, text) {
	if (target.textContent !== text) {
		target.replaceChildren(...nodesOf(target, text ?? ""));
	}
}

export function setNotice(target, text) {
	target.hidden = !text;
	setText(target, text || "");
}

export function setTone(target, tone) {
	target.dataset.tone = tone ?? "";
}

export function setPill(target, text, tone) {
	setText(target, text);
	setTone(target, tone);
}

export function pill(text, tone) {
	const created = element("span", "pill");
	setPill(created, text, tone);
	return created;
}

/** Moves the focus to the nearest heading, if it is in an element that is about to go. */
export function releaseFocus(leaving) {
	if (leaving.contains(document.activeElement)) {
		leaving.closest("dialog, section")?.querySelector("h2").focus({ preventScroll: true });
	}
}

export function setVisible(target, visible) {
	if (!visible) {
		releaseFocus(target);
	}
	target.hidden = !visible;
}

/** Shows one child for each item, in order. A child lives as long as its key, and keeps the focus. */
export function keep(parent, items, keyOf, create, update) {
	const unused = new Map([...parent.children].map((child) => [child.dataset.key, child]));
	const children = items.map((item) => {
		const key = keyOf(item);
		const child = unused.get(key) ?? create(item);
		unused.delete(key);
		child.dataset.key = key;
		update(child, item);
		return child;
	});
	for (const child of unused.values()) {
		releaseFocus(child);
		child.remove();
	}
	children.forEach((child, index) => {
		if (child.contains(document.activeElement)) {
			// Moving it would take its focus, so those in its way move.
			while (parent.children[index] !== child) {
				parent.append(parent.children[index]);
			}
		}
		else if (parent.children[index] !== child) {
			parent.insertBefore(child, parent.children[index] ?? null);
		}
	});
}
