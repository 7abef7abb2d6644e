package io.gobridge.mqtt.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.CustomerView;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.transaction.Database;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * The package edges of the engine, and the proof that the rules bite.
 */
class ArchitectureTests {

	private static final String BASE = "io.gobridge.mqtt";

	private static final String FIXTURE = "io.gobridge.mqtt.architecture.fixture";

	/** A row of the table of packages. */
	private static final Pattern ROOM = Pattern.compile("^\\| `([a-z.]+)` \\| [^|]+ \\| ?(.*?) ?\\|$",
			Pattern.MULTILINE);

	/** An item of the list of package families. */
	private static final Pattern FAMILY = Pattern.compile("^- ((?:`[a-z.]+`, )+`[a-z.]+`)$", Pattern.MULTILINE);

	private static JavaClasses engine;

	private static JavaClasses fixture;

	@BeforeAll
	static void importClasses() {
		// By where they were compiled to: no layout of a build is assumed.
		engine = new ClassFileImporter().importUrl(RunsOn.class.getProtectionDomain().getCodeSource().getLocation());
		fixture = new ClassFileImporter().importPackages(FIXTURE);
	}

	@Test
	void theEngineIsThere() {
		assertThat(engine).hasSizeGreaterThan(50);
	}

	@Test
	void packagesUseOnlyWhatTheTableAllows() {
		for (ArchRule rule : PackageRules.edges(BASE)) {
			rule.check(engine);
		}
	}

	@Test
	void thePageOfTheArchitectureIsTrue() throws IOException {
		String page = Files.readString(Path.of("../docs/architecture.md"));
		assertThat(ROOM.matcher(page).results().map((room) -> room.group(1) + " -> " + room.group(2)))
			.hasSameElementsAs(PackageRules.EDGES.entrySet()
				.stream()
				.map((edge) -> edge.getKey() + " -> " + String.join(", ", edge.getValue()))
				.toList());
		assertThat(
				FAMILY.matcher(page).results().map((family) -> List.of(family.group(1).replace("`", "").split(", "))))
			.containsExactlyElementsOf(PackageRules.FAMILIES);
		Set<String> types = engine.stream().map(JavaClass::getSimpleName).collect(Collectors.toSet());
		types.addAll(List.of("ArchitectureTests", "MigrationMatrixTests"));
		assertThat(Pattern.compile("`@?([A-Z][a-z]\\w+)`").matcher(page).results().map((name) -> name.group(1)))
			.isNotEmpty()
			.isSubsetOf(types);
	}

	@Test
	void packagesAreFreeOfCycles() {
		PackageRules.noCycles(BASE).check(engine);
	}

	@Test
	void packagesOfAFamilyUseOnlyThoseBeforeThem() {
		for (List<String> family : PackageRules.FAMILIES) {
			for (int i = 1; i < family.size(); i++) {
				PackageRules.usesNone(BASE, family.get(i - 1), family.subList(i, family.size())).check(engine);
			}
		}
	}

	@Test
	void everyPackageHasARule() {
		assertThat(engine.stream().map(JavaClass::getPackageName).distinct()).filteredOn((name) -> !name.equals(BASE))
			.map((name) -> name.substring(BASE.length() + 1))
			.isSubsetOf(Stream
				.concat(PackageRules.EDGES.keySet().stream(), PackageRules.FAMILIES.stream().flatMap(List::stream))
				.toList());
	}

	@Test
	void settlementKnowsNothingOfHandlers() {
		PackageRules
			.usesNone(BASE, "router.settlement", List.of("router.lane", "router.dispatch", "router.failure", "route.."))
			.check(engine);
	}

	/** Another source of deliveries needs only to implement the interface. */
	@Test
	void routesSettleThroughTheInterface() {
		noClasses().that()
			.resideInAnyPackage(BASE + ".router.lane", BASE + ".router.dispatch", BASE + ".router.failure")
			.should()
			.dependOnClassesThat(assignableTo(Receipt.class).or(type(ConnectionEpoch.class)))
			.check(engine);
	}

	@Test
	void autoConfigurationHasNoThreadsQueriesOrFileAccess() {
		noClasses().that()
			.resideInAPackage(BASE + ".autoconfigure..")
			.should()
			.dependOnClassesThat(belongToAnyOf(Threads.class, SessionLoop.class, Files.class, JdbcTemplate.class)
				.or(assignableTo(ExecutorService.class)))
			.orShould()
			.callMethodWhere(target(owner(type(JdbcClient.class))))
			.check(engine);
	}

	@Test
	void everyThreadIsStartedWhereARefusedStartIsRetried() {
		assertThat(engine.stream()
			.filter((type) -> !type.getName().matches(".*\\.runtime\\.(Threads|PoolWorkers\\$.*)"))
			.flatMap((type) -> type.getCodeUnitAccessesFromSelf().stream())
			.filter(ArchitectureTests::startsThread)
			.map(JavaCodeUnitAccess::getDescription)).isEmpty();
	}

	private static boolean startsThread(JavaCodeUnitAccess<?> call) {
		JavaClass owner = call.getTargetOwner();
		String name = call.getName();
		if (owner.isAssignableTo(CompletionStage.class) && name.matches(".*Async|delayedExecutor")) {
			// An override only passes on the application's own call.
			return !call.getOrigin().getName().equals(name)
					&& call.getTarget().getRawParameterTypes().stream().noneMatch(type(Executor.class));
		}
		return (owner.isAssignableTo(Thread.class) && name.equals("start")) || name.matches("parallel(Stream)?")
				|| owner.getName().matches("java\\.util\\.(Timer|concurrent\\.(Executors|ForkJoinPool))")
				|| (name.equals("<init>") && owner.getName().matches(".*(PoolExecutor|TaskExecutor|TaskScheduler)"));
	}

	@Test
	void threadsAndGrowingDelaysAreMadeInOnePlace() {
		noClasses().that()
			.doNotBelongToAnyOf(Threads.class)
			.should()
			.callConstructorWhere(target(owner(assignableTo(Thread.class))))
			.check(engine);
		noClasses().that()
			.doNotBelongToAnyOf(Backoff.class)
			.should()
			.callMethod(Math.class, "pow", double.class, double.class)
			.check(engine);
	}

	/** The others ask it for a fact or a statement. */
	@Test
	void aDatabaseIsNamedOnlyToFindItsScripts() {
		noClasses().that()
			.haveNameNotMatching(".*\\.(Database|MqttSchemaInitializer|JdbcSchemaMigrator|KeySchema)")
			.should()
			.accessTargetWhere(JavaAccess.Predicates.target(owner(type(Database.class)))
				.and(JavaAccess.Predicates.target(nameMatching("name|platform|ofPlatform|equals|toString|<init>"))))
			.check(engine);
	}

	@Test
	void everyKindOfProblemHasACheckThatReportsIt() {
		JavaClass catalogue = engine.get(ProblemKind.class);
		assertThat(ProblemKind.values())
			.allSatisfy((kind) -> assertThat(catalogue.getField(kind.name()).getAccessesToSelf())
				.as("uses of %s in a class that reports problems", kind)
				.flatMap((access) -> access.getOriginOwner().getCodeUnitAccessesFromSelf())
				.anyMatch((call) -> call.getTarget()
					.getFullName()
					.matches(".*\\.(Degradations\\.begin|Problem\\.<init>)\\(.*")));
	}

	@Test
	void onlyTheViewsOfAProblemJoinItsTexts() {
		noClasses().that()
			.doNotBelongToAnyOf(Problem.class, CustomerView.class)
			.should()
			.callConstructorWhere(target(owner(type(Degradation.class))))
			.check(engine);
	}

	@Test
	void aCycleWithASubPackageIsFound() {
		JavaClasses nested = new ClassFileImporter().importPackages(FIXTURE + ".nested");
		assertThatThrownBy(() -> PackageRules.noCycles(FIXTURE).check(nested)).isInstanceOf(AssertionError.class)
			.hasMessageContaining("Cycle");
	}

	@Test
	void onlyTheTransportKnowsPaho() {
		PackageRules.pahoOnlyInTransport(BASE).check(engine);
	}

	@Test
	void theFacadeMakesNoClientOfItsOwn() {
		PackageRules.noClientBesideTheTransport(BASE).check(engine);
	}

	@Test
	void theCoreKnowsNeitherBootNorMetersNorChannelsNorDatabases() {
		PackageRules.coreStaysPlain(BASE).check(engine);
	}

	@Test
	void noPackageOfTheEngineKnowsBoot() {
		PackageRules.bootStaysOutOfTheEngine(BASE).check(engine);
	}

	@Test
	void bootInTheEngineIsFound() {
		assertThatThrownBy(() -> PackageRules.bootStaysOutOfTheEngine(FIXTURE).check(fixture))
			.isInstanceOf(AssertionError.class)
			.hasMessageContaining("UsesBoot");
	}

	@Test
	void theFilesOfTheInboxHaveNoCycle() {
		PackageRules.noCyclesBetweenFiles(BASE + ".inbox").check(engine);
	}

	@Test
	void noCycleOfFilesInTheRouterExceedsTen() {
		assertThat(PackageRules.largestCycleOfFiles(engine, BASE + ".router")).hasSizeLessThanOrEqualTo(10);
		assertThat(PackageRules.largestCycleOfFiles(fixture, FIXTURE + ".ring")).hasSizeGreaterThan(1);
	}

	/** Each name includes its sub-packages. */
	@ParameterizedTest
	@ValueSource(strings = { "engine", "engine.election", "replica" })
	void noCycleOfFilesExceedsSix(String family) {
		assertThat(PackageRules.largestCycleOfFiles(engine, BASE + "." + family)).hasSizeLessThanOrEqualTo(6);
	}

	@Test
	void observationsStayInRouterAndPublish() {
		PackageRules.observationsOnlyWhereMessagesPass(BASE).check(engine);
	}

	@Test
	void topicIsPlainJdk() {
		PackageRules.topicIsPlainJdk(BASE).check(engine);
	}

	@Test
	void aLowerPackageThatReachesUpIsFound() {
		assertThatThrownBy(() -> {
			for (ArchRule rule : PackageRules.edges(FIXTURE)) {
				rule.check(fixture);
			}
		}).isInstanceOf(AssertionError.class).hasMessageContaining("UsesRoute");
	}

	@Test
	void aCycleIsFound() {
		assertThatThrownBy(() -> PackageRules.noCycles(FIXTURE + ".ring").check(fixture))
			.isInstanceOf(AssertionError.class)
			.hasMessageContaining("Cycle");
	}

	@Test
	void pahoOutsideTheTransportIsFound() {
		assertThatThrownBy(() -> PackageRules.pahoOnlyInTransport(FIXTURE).check(fixture))
			.isInstanceOf(AssertionError.class)
			.hasMessageContaining("FixtureRoute");
	}

	@Test
	void aClientBesideTheTransportIsFound() {
		assertThatThrownBy(() -> PackageRules.noClientBesideTheTransport(FIXTURE).check(fixture))
			.isInstanceOf(AssertionError.class)
			.hasMessageContaining("MakesClient");
	}

	@Test
	void aLibraryInTopicIsFound() {
		assertThatThrownBy(() -> PackageRules.topicIsPlainJdk(FIXTURE).check(fixture))
			.isInstanceOf(AssertionError.class)
			.hasMessageContaining("UsesRoute");
	}

}
