package io.gobridge.mqtt.architecture;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;

import org.springframework.util.ClassUtils;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

/**
 * Which package may use which, and where third-party libraries may be known. Everything
 * that is not listed is forbidden.
 */
final class PackageRules {

	static final Map<String, List<String>> EDGES = edges();

	/** Within a family, a package may use only those before it. */
	static final List<List<String>> FAMILIES = List.of(
			List.of("replica", "replica.lease", "replica.volume", "replica.request"),
			List.of("session", "session.event", "session.lifecycle"),
			List.of("transport.codec", "transport.socket", "transport"), List.of("route.method", "route.result",
					"route.payload", "route.transaction", "route.key", "route", "route.json"),
			List.of("inbox.log", "inbox.queue", "inbox"),
			List.of("router", "router.support", "router.traffic", "router.lane", "router.settlement", "router.dispatch",
					"router.failure", "router.inbox", "router.inbound"),
			List.of("engine.election", "engine", "engine.inventory"), List.of("autoconfigure.ssl",
					"autoconfigure.properties", "autoconfigure.stores", "autoconfigure.diagnostics", "autoconfigure"));

	private PackageRules() {
	}

	private static Map<String, List<String>> edges() {
		Map<String, List<String>> edges = new LinkedHashMap<>();
		edges.put("runtime", List.of());
		edges.put("topic", List.of());
		edges.put("message", List.of());
		edges.put("plan", List.of("topic"));
		edges.put("transaction", List.of());
		edges.put("store", List.of("transaction", "message"));
		edges.put("replica", List.of("transaction", "store"));
		edges.put("ledger", List.of("store", "topic"));
		edges.put("session", List.of("message", "topic"));
		edges.put("transport", List.of("session", "message", "topic"));
		edges.put("publish", List.of("session", "message", "topic"));
		edges.put("route", List.of("transaction", "plan", "publish", "message", "topic"));
		edges.put("deduplication", List.of("route", "store", "transaction"));
		edges.put("outbox", List.of("transaction", "store", "publish", "session", "message", "topic"));
		edges.put("deadletter", List.of("transaction", "store", "publish", "session", "message", "topic"));
		edges.put("inbox", List.of("store", "deadletter", "session", "message", "topic"));
		edges.put("router", List.of("transaction", "route", "plan", "session", "inbox", "deadletter", "publish",
				"message", "topic"));
		edges.put("reconcile", List.of("plan", "ledger", "session", "router", "topic"));
		edges.put("integration", List.of("topology", "route", "publish", "session", "message", "topic"));
		edges.put("retire", List.of("ledger", "store", "session", "message", "topic"));
		edges.put("pause", List.of("route", "ledger", "store", "topic"));
		edges.put("topology", List.of("transaction", "route", "plan", "publish", "session"));
		edges.put("actuate", List.of("topology", "pause", "retire", "reconcile", "router", "inbox", "deadletter",
				"outbox", "route", "publish", "session", "store", "message", "topic"));
		edges.put("engine",
				List.of("actuate", "topology", "pause", "retire", "reconcile", "router", "inbox", "deadletter",
						"outbox", "route", "publish", "transport", "session", "ledger", "replica", "store",
						"transaction", "plan", "message", "topic"));
		edges.put("docker.compose", List.of("autoconfigure"));
		edges.put("testcontainers", List.of("autoconfigure"));
		return edges;
	}

	/**
	 * One rule for each package of the table.
	 */
	static List<ArchRule> edges(String base) {
		return EDGES.entrySet().stream().map((edge) -> edge(base, edge.getKey(), edge.getValue())).toList();
	}

	private static ArchRule edge(String base, String from, List<String> to) {
		DescribedPredicate<JavaClass> own = resideInAPackage(base + "..");
		DescribedPredicate<JavaClass> root = resideInAPackage(base);
		DescribedPredicate<JavaClass> allowed = resideInAPackage(base + "." + from + "..").or(root)
			.or(resideInAPackage(base + ".runtime"));
		for (String target : to) {
			allowed = allowed.or(resideInAPackage(base + "." + target + ".."));
		}
		return noClasses().that()
			.resideInAPackage(base + "." + from + "..")
			.should()
			.dependOnClassesThat(own.and(DescribedPredicate.not(allowed)).as("are not in " + to))
			.because("'" + from + "' may only use " + to)
			.allowEmptyShould(true);
	}

	/** Every package is a slice of its own, at any depth and including the base. */
	static ArchRule noCycles(String base) {
		return SlicesRuleDefinition.slices()
			.matching(ClassUtils.getPackageName(base) + ".(**)")
			.should()
			.beFreeOfCycles();
	}

	/** The largest set of files below a package in which each leads to all others. */
	static Set<String> largestCycleOfFiles(JavaClasses classes, String root) {
		Map<String, Set<String>> reached = new HashMap<>();
		for (JavaClass type : classes.that(resideInAnyPackage(root + ".."))) {
			Set<String> used = reached.computeIfAbsent(fileOf(type), (file) -> new HashSet<>());
			type.getDirectDependenciesFromSelf().forEach((use) -> used.add(fileOf(use.getTargetClass())));
		}
		// Warshall's transitive closure.
		reached.forEach((via, onward) -> reached.values()
			.stream()
			.filter((used) -> used != onward && used.contains(via))
			.forEach((used) -> used.addAll(onward)));
		return reached.keySet()
			.stream()
			.map((file) -> reached.get(file)
				.stream()
				.filter((other) -> reached.getOrDefault(other, Set.of()).contains(file))
				.collect(Collectors.toSet()))
			.max(Comparator.comparingInt(Set::size))
			.orElseThrow();
	}

	private static String fileOf(JavaClass type) {
		return type.getBaseComponentType().getName().split("[$]")[0];
	}

	/** Every top-level class of a package and its sub-packages is a slice of its own. */
	static ArchRule noCyclesBetweenFiles(String root) {
		return SlicesRuleDefinition.slices().assignedFrom(new SliceAssignment() {

			@Override
			public SliceIdentifier getIdentifierOf(JavaClass type) {
				return type.getName().startsWith(root + ".") ? SliceIdentifier.of(type.getName().split("\\$")[0])
						: SliceIdentifier.ignore();
			}

			@Override
			public String getDescription() {
				return "the files of " + root;
			}

		}).should().beFreeOfCycles();
	}

	static ArchRule usesNone(String base, String from, List<String> forbidden) {
		return noClasses().that()
			.resideInAPackage(base + "." + from)
			.should()
			.dependOnClassesThat(
					resideInAnyPackage(forbidden.stream().map((name) -> base + "." + name).toArray(String[]::new)));
	}

	/**
	 * Spring Integration's {@code ClientManager} is written in Paho's types, so that
	 * {@code integration} has to know those as well, and {@code autoconfigure} what is
	 * customized.
	 */
	static ArchRule pahoOnlyInTransport(String base) {
		return noClasses().that()
			.resideOutsideOfPackages(base + ".transport..", base + ".integration..", base + ".autoconfigure..")
			.should()
			.dependOnClassesThat(resideInAPackage("org.eclipse.paho.."));
	}

	/** Paho's types are used, but none of its clients, which would start threads. */
	static ArchRule noClientBesideTheTransport(String base) {
		return noClasses().that()
			.resideInAnyPackage(base + ".integration..", base + ".autoconfigure..", base + ".transport..")
			.should()
			.dependOnClassesThat(resideInAPackage("org.eclipse.paho..")
				.and(resideInAPackage("..internal..").or(simpleName("MqttAsyncClient")).or(simpleName("MqttClient"))))
			.allowEmptyShould(true);
	}

	/** The engine runs without Boot, meters, channels and databases. */
	static ArchRule coreStaysPlain(String base) {
		String[] core = { base + ".topic..", base + ".message..", base + ".plan..", base + ".session..",
				base + ".router..", base + ".reconcile.." };
		return noClasses().that()
			.resideInAnyPackage(core)
			.should()
			.dependOnClassesThat(resideInAnyPackage("org.springframework.boot..", "org.springframework.integration..",
					"org.springframework.jdbc..", "java.sql..", "javax.sql..", "io.micrometer.core.."))
			.allowEmptyShould(true);
	}

	/** Spring Boot is known only where an application is configured or observed. */
	static ArchRule bootStaysOutOfTheEngine(String base) {
		return noClasses().that()
			.resideOutsideOfPackages(base + ".autoconfigure..", base + ".actuate..", base + ".docker..",
					base + ".testcontainers..")
			.should()
			.dependOnClassesThat(resideInAPackage("org.springframework.boot.."));
	}

	static ArchRule observationsOnlyWhereMessagesPass(String base) {
		return noClasses().that()
			.resideInAnyPackage(base + ".topic..", base + ".message..", base + ".plan..", base + ".session..",
					base + ".transport..", base + ".route..", base + ".reconcile..")
			.should()
			.dependOnClassesThat(resideInAPackage("io.micrometer.."))
			.allowEmptyShould(true);
	}

	static ArchRule topicIsPlainJdk(String base) {
		return noClasses().that()
			.resideInAPackage(base + ".topic..")
			.should()
			.dependOnClassesThat(DescribedPredicate
				.not(resideInAnyPackage(base + ".topic..", base, "java..", "org.jspecify.annotations..")
					.or(name(base + ".runtime.LogText"))));
	}

}
