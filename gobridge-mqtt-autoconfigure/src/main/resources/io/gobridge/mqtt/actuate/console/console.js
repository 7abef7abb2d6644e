const context = await (await fetch("mqttconsole/context")).json();
const { sessions } = await (await fetch(context.mqtt.path)).json();
for (const [name, { state }] of Object.entries(sessions)) {
	document.getElementById("sessions").appendChild(document.createElement("li")).textContent = `${name}: ${state}`;
}
