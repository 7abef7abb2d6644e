package io.gobridge.mqtt.sample.telemetry;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Reads and operates the console as a user does: by visible texts, with real clicks.
 */
final class ConsolePage {

	/** The topmost dialog. */
	static final String DIALOG = "dialog[open]:last-of-type";

	private static final String FIND_BUTTON = """
			const [scope, text, label] = arguments;
			return [...document.querySelectorAll(scope)].filter((part) => part.innerText.replace(/\\s+/g, " ").includes(text))
				.flatMap((part) => [...part.querySelectorAll("button, summary")])
				.find((button) => button.checkVisibility() && button.textContent === label
					&& button.ariaDisabled !== "true" && button.ariaBusy !== "true") ?? null""";

	/**
	 * A script that guards the next click, since a refresh of the page may move the
	 * button just before it. A click that misses is swallowed, and leaves
	 * {@code window.missed} set.
	 */
	private static final String AIM = """
			const [button] = arguments;
			removeEventListener("click", window.aim, true);
			window.missed = true;
			window.aim = (event) => {
				window.missed = !button.contains(event.target);
				if (window.missed) {
					event.preventDefault();
					event.stopPropagation();
				}
			};
			addEventListener("click", window.aim, { capture: true, once: true })""";

	private final ChromeDriver browser;

	ConsolePage(ChromeDriver browser) {
		this.browser = browser;
	}

	static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60)).pollDelay(Duration.ZERO).pollInSameThread();
	}

	/** Fills in Spring Security's login form, which the browser shows. */
	void signIn(String user) {
		await().until(() -> count("#username") == 1);
		this.browser.findElement(By.id("username")).sendKeys(user);
		this.browser.findElement(By.id("password")).sendKeys(DrillApplication.PASSWORD + "\n");
		awaitText("h1", "MQTT console");
	}

	/** Presses a button of the topmost dialog. */
	void press(String label) {
		press(DIALOG + " > :is(footer, .heading)", "", label);
	}

	void showTab(String label) {
		press(DIALOG + " nav", "", label);
	}

	void pressInRow(String scope, String rowText, String label) {
		press(scope + " tbody tr", rowText, label);
	}

	/**
	 * Presses a button in the first element that matches the selector and has the text.
	 */
	void press(String selector, String text, String label) {
		await().alias("'" + label + "' in " + selector + " with '" + text + "'")
			.ignoreExceptionsMatching((ex) -> ex instanceof StaleElementReferenceException
					|| ex instanceof ElementNotInteractableException)
			.until(() -> click(this.browser.executeScript(FIND_BUTTON, selector, text, label)));
	}

	private boolean click(@Nullable Object found) {
		if (!(found instanceof WebElement button)) {
			return false;
		}
		this.browser.executeScript(AIM, button);
		button.click();
		return (Boolean) evaluate("return !window.missed");
	}

	void closeDialog() {
		press("✕");
	}

	void awaitDialogs(int open) {
		await().untilAsserted(() -> assertThat(texts("dialog")).hasSize(open));
	}

	void fill(String selector, String text) {
		WebElement field = this.browser.findElement(By.cssSelector(selector));
		field.clear();
		field.sendKeys(text);
	}

	/** Types into a field, and leaves neither by Enter nor for another element. */
	void type(String selector, String text) {
		this.browser.findElement(By.cssSelector(selector)).sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE, text);
	}

	/** Holds back the answers to the page's requests whose URL has this part. */
	void holdAnswers(String urlPart) {
		evaluate("""
				const [part] = arguments;
				const send = window.fetch;
				const released = new Promise((resolve) => window.releaseAnswers = resolve);
				window.fetch = (url, options) => send(url, options)
					.then((response) => url.includes(part) ? released.then(() => response) : response);
				return true""", urlPart);
	}

	void releaseAnswers() {
		evaluate("window.releaseAnswers(); return true");
	}

	void resize(int width) {
		this.browser.executeCdpCommand("Emulation.setDeviceMetricsOverride",
				Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
	}

	void awaitText(String selector, String... parts) {
		await().untilAsserted(() -> assertThat(text(selector)).contains(parts));
	}

	/** Awaits a row that has all of the texts. */
	void awaitRow(String scope, String... parts) {
		await().untilAsserted(() -> assertThat(rows(scope)).anySatisfy((row) -> assertThat(row).contains(parts)));
	}

	/**
	 * Returns the leader's name that the page shows for its only session, or an empty
	 * string.
	 */
	String leader() {
		return texts(".facts > div").stream()
			.filter((fact) -> fact.startsWith("Leader "))
			.map((fact) -> fact.substring("Leader ".length()))
			.findFirst()
			.orElse("");
	}

	List<String> rows(String scope) {
		return texts(scope + " tbody tr");
	}

	String text(String selector) {
		return String.join("\n", texts(selector));
	}

	/** The text of each visible element that matches, with single spaces. */
	List<String> texts(String selector) {
		return ((List<?>) evaluate("""
				return [...document.querySelectorAll(arguments[0])].filter((part) => part.checkVisibility())
					.map((part) => part.innerText.replace(/\\s+/g, " ").trim())""", selector)).stream()
			.map(String::valueOf)
			.toList();
	}

	/**
	 * Checks that no markup from a message or exception was rendered as HTML, and that
	 * the page needs no horizontal scrolling.
	 */
	void assertTextOnlyWithinTheScreen() {
		assertThat(count(":is(main, dialog) :is(img, b)")).isZero();
		assertThat(evaluate("""
				return [...document.querySelectorAll("html, dialog, dialog .body")]
					.every((part) => part.scrollWidth <= part.clientWidth)""")).isEqualTo(true);
	}

	/** The words in the matching elements that wrap in their middle. */
	List<String> brokenWords(String selector) {
		return ((List<?>) evaluate("""
				return [...document.querySelectorAll(arguments[0])].flatMap(({ childNodes }) => [...childNodes])
					.flatMap((text) => [...text.data?.matchAll(/\\w+/g) ?? []].filter(({ index, 0: word }) => {
						const range = new Range();
						range.setStart(text, index);
						range.setEnd(text, index + word.length);
						return range.getClientRects().length > 1;
					}).map(([word]) => word))""", selector)).stream().map(String::valueOf).toList();
	}

	long count(String selector) {
		return (Long) evaluate("return document.querySelectorAll(arguments[0]).length", selector);
	}

	Object evaluate(String script, Object... arguments) {
		return Objects.requireNonNull(this.browser.executeScript(script, arguments));
	}

	/**
	 * Returns the script errors and violations of the Content-Security-Policy since the
	 * last call. Failed HTTP requests are left out, since the page expects some.
	 */
	List<String> errors() {
		return this.browser.manage()
			.logs()
			.get(LogType.BROWSER)
			.getAll()
			.stream()
			.filter((entry) -> entry.getLevel().intValue() >= Level.WARNING.intValue())
			.map(LogEntry::getMessage)
			.filter((message) -> !message.contains("Failed to load resource"))
			.toList();
	}

}
