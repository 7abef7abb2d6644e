package io.gobridge.mqtt.documentation;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Links between the pages of the project lead somewhere, and every page can be found.
 */
class LinksTests {

	private static final Pattern CODE = Pattern.compile("^```.*?^```$|`[^`\\n]*`", Pattern.MULTILINE | Pattern.DOTALL);

	private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");

	private static final Pattern HEADING = Pattern.compile("^#{1,6} (.+)$", Pattern.MULTILINE);

	private static final Pattern FENCED = Pattern.compile("^```.*?^```$", Pattern.MULTILINE | Pattern.DOTALL);

	private final Map<Path, Set<String>> anchors = new HashMap<>();

	@Test
	void linksLeadToPagesAndHeadings() {
		List<String> dead = new ArrayList<>();
		for (Path page : Snippet.pages()) {
			for (String link : links(page)) {
				String[] parts = link.split("#", 2);
				Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
				if (!Files.exists(target) || (parts.length > 1 && !anchors(target).contains(parts[1]))) {
					dead.add(page + " links to " + link);
				}
			}
		}
		assertThat(dead).isEmpty();
	}

	@Test
	void theIndexHasEveryPage() {
		Path docs = Snippet.ROOT.resolve("docs");
		List<Path> linked = links(docs.resolve("README.md")).stream()
			.map((link) -> docs.resolve(link.split("#")[0]).normalize())
			.toList();
		assertThat(Snippet.pages()).filteredOn((page) -> page.startsWith(docs))
			.filteredOn((page) -> !page.equals(docs.resolve("README.md")))
			.filteredOn((page) -> !page.startsWith(docs.resolve("adr")) || page.endsWith("README.md"))
			.filteredOn((page) -> !linked.contains(page))
			.as("pages that docs/README.md does not link to")
			.isEmpty();
	}

	/** A running release keeps printing its addresses, whatever the manual becomes. */
	@ParameterizedTest
	@MethodSource("releasedAddresses")
	void addressThatAReleaseNamesLeadsToItsAnswer(String line) {
		String[] addressAndTerm = line.split(" ", 2);
		String[] address = addressAndTerm[0].split("#");
		Path page = Snippet.ROOT.resolve(address[0]);
		assertThat(page).exists();
		String answer = (address.length > 1) ? section(page, address[1]) : Snippet.read(page);
		assertThat(answer).as(line).isNotBlank();
		if (addressAndTerm.length > 1) {
			assertThat(answer).as(line).containsIgnoringCase(addressAndTerm[1]);
		}
	}

	static Stream<String> releasedAddresses() {
		return Snippet.read(Path.of("src/test/resources/released-addresses.txt"))
			.lines()
			.filter((line) -> !line.startsWith("#"));
	}

	/** Returns the text under a heading, with its subsections, or an empty string. */
	private static String section(Path page, String anchor) {
		// A comment in a code block would pass for a heading.
		String text = FENCED.matcher(Snippet.read(page))
			.replaceAll((block) -> Matcher.quoteReplacement(block.group().indent(1)));
		Matcher heading = HEADING.matcher(text);
		while (heading.find()) {
			if (anchor(heading.group(1)).equals(anchor)) {
				int level = heading.group().indexOf(' ');
				return text.substring(heading.end()).split("(?m)^#{1," + level + "} ", 2)[0];
			}
		}
		return "";
	}

	private static List<String> links(Path page) {
		List<String> links = new ArrayList<>();
		Matcher matcher = LINK.matcher(CODE.matcher(Snippet.read(page)).replaceAll(""));
		while (matcher.find()) {
			if (!matcher.group(1).matches("[a-z]+:.*")) {
				links.add(matcher.group(1));
			}
		}
		return links;
	}

	private Set<String> anchors(Path page) {
		return this.anchors.computeIfAbsent(page, (key) -> {
			Set<String> found = new HashSet<>();
			Matcher matcher = HEADING.matcher(FENCED.matcher(Snippet.read(page)).replaceAll(""));
			while (matcher.find()) {
				found.add(anchor(matcher.group(1)));
			}
			return found;
		});
	}

	/**
	 * As GitHub makes it, and the site too.
	 */
	private static String anchor(String heading) {
		return heading.replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1")
			.toLowerCase(Locale.ROOT)
			.replaceAll("[^\\p{L}\\p{N} _-]", "")
			.strip()
			.replace(' ', '-');
	}

}
