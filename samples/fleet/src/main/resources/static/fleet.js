/*
 * Asks every second who lives, who leads, and who has handled what, and shows it. The button kills the leader.
 */

const EVERY = 1_000;

const PATIENCE = 5_000;

const STATES = { STARTS: "starts", LEADS: "leads", STANDS_BY: "stands by", SILENT: "silent", KILLED: "killed" };

const $ = (id) => document.getElementById(id);

const whole = new Intl.NumberFormat();

/** What was handled when the page asked before, to tell a rate. */
let before = { at: 0, handled: new Map() };

function element(name, text, className) {
	const created = document.createElement(name);
	created.textContent = text;
	if (className) {
		created.className = className;
	}
	return created;
}

function card({ name, pid, state }, { topics, shares }, seconds, handled) {
	const item = element("li", "", "card");
	item.dataset.state = state;
	const heading = element("h2", name);
	heading.append(element("span", STATES[state], "state"));
	const facts = document.createElement("dl");
	for (const { topic } of topics) {
		const total = shares.find((share) => share.replica === name && share.topic === topic)?.messages ?? 0;
		const key = `${name} ${topic}`;
		handled.set(key, total);
		const rate = Math.max(0, Math.round((total - (before.handled.get(key) ?? total)) / seconds));
		const fact = document.createElement("div");
		const value = element("dd", whole.format(total));
		value.append(element("small", ` ${whole.format(rate)}/s`));
		fact.append(element("dt", topic), value);
		facts.append(fact);
	}
	item.append(heading, facts, element("small", (state === "KILLED") ? "Is replaced shortly" : `Process ${pid}`));
	return item;
}

function row({ topic, sent, rows, missing, repeated, lost }) {
	const created = document.createElement("tr");
	const heading = element("th", topic);
	heading.scope = "row";
	created.append(heading, ...[sent, rows, missing - lost, repeated].map((number) => element("td", whole.format(number))),
		element("td", whole.format(lost), lost ? "bad" : "ok"));
	return created;
}

async function request(path, options) {
	const response = await fetch(path, { cache: "no-store", signal: AbortSignal.timeout(PATIENCE), ...options });
	if (!response.ok) {
		throw new Error(`HTTP ${response.status}`);
	}
	return response.json();
}

function notify(text) {
	$("notice").textContent = text;
	$("notice").hidden = !text;
}

async function refresh() {
	try {
		const fleet = await request("fleet");
		const now = performance.now();
		const handled = new Map();
		$("replicas").replaceChildren(
			...fleet.replicas.map((replica) => card(replica, fleet, (now - before.at) / 1_000, handled)));
		$("topics").replaceChildren(...fleet.topics.map(row));
		$("kill").disabled = !fleet.replicas.some(({ state }) => state === "LEADS");
		before = { at: now, handled };
		notify("");
	}
	catch (failure) {
		$("kill").disabled = true;
		notify(`The sample does not answer: ${failure.message}. Has it ended?`);
	}
	setTimeout(refresh, EVERY);
}

$("kill").addEventListener("click", () => {
	$("kill").disabled = true;
	request("fleet/kill-leader", { method: "POST", headers: { "Content-Type": "application/json" } })
		.catch((failure) => notify(`No leader was killed: ${failure.message}`));
});

refresh();
