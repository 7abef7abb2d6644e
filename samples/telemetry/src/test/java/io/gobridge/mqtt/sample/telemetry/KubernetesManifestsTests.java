package io.gobridge.mqtt.sample.telemetry;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.fabric8.kubernetes.api.model.Capabilities;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The manifests of the documentation have only what Kubernetes knows, and only properties
 * that there are.
 */
class KubernetesManifestsTests {

	private static final Map<String, Class<? extends HasMetadata>> KINDS = Stream
		.of(ConfigMap.class, Service.class, StatefulSet.class, Deployment.class, PodDisruptionBudget.class,
				PersistentVolumeClaim.class)
		.collect(Collectors.toMap(Class::getSimpleName, (type) -> type));

	private static final Pattern YAML_BLOCK = Pattern.compile("(?s)```ya?ml\n(.*?)```");

	private static final Pattern CONTAINERS = Pattern.compile("\\b(containers|initContainers):");

	/** The model collects what it does not know; without that place it refuses it. */
	private static final JsonMapper STRICT = JsonMapper.builder()
		.enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
		.annotationIntrospector(new JacksonAnnotationIntrospector() {

			@Override
			public Boolean hasAnySetter(MapperConfig<?> config, Annotated annotated) {
				return false;
			}

		})
		.build();

	@ParameterizedTest
	@ValueSource(strings = { "stateful-set.yaml", "deployment.yaml", "surge.yaml" })
	void everyFieldAndPropertyIsKnown(String file) throws IOException {
		List<HasMetadata> resources = parse(
				Files.readString(Path.of("../../docs/operations/kubernetes").resolve(file)));
		Properties properties = new Properties();
		for (HasMetadata resource : resources) {
			if (resource instanceof ConfigMap configuration) {
				properties.load(new StringReader(configuration.getData().get("application.properties")));
			}
		}
		assertThat(properties.stringPropertyNames()).isNotEmpty()
			.filteredOn((name) -> name.startsWith("gobridge.") || name.startsWith("management."))
			.isSubsetOf(knownProperties());
	}

	/** Allows less than the standard, so that its other controls cannot be broken. */
	@ParameterizedTest
	@MethodSource("pods")
	void everyPodMeetsTheRestrictedStandard(PodSpec pod) {
		PodSecurityContext security = pod.getSecurityContext();
		assertThat(security.getRunAsNonRoot()).isTrue();
		assertThat(security.getRunAsUser()).isPositive();
		assertThat(security.getSeccompProfile()).isEqualTo(new SeccompProfile(null, "RuntimeDefault"));
		assertThat(fields(security)).isSubsetOf("runAsNonRoot", "runAsUser", "seccompProfile", "fsGroup",
				"fsGroupChangePolicy");
		assertThat(fields(pod)).doesNotContain("hostNetwork", "hostPID", "hostIPC", "ephemeralContainers");
		assertThat(pod.getVolumes()).allSatisfy((volume) -> assertThat(fields(volume)).isSubsetOf("name", "configMap",
				"secret", "emptyDir", "persistentVolumeClaim"));
		assertThat(Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream()))
			.allSatisfy((container) -> {
				SecurityContext own = container.getSecurityContext();
				assertThat(own.getAllowPrivilegeEscalation()).isFalse();
				assertThat(own.getCapabilities()).isEqualTo(new Capabilities(List.of(), List.of("ALL")));
				assertThat(fields(own)).isSubsetOf("allowPrivilegeEscalation", "capabilities",
						"readOnlyRootFilesystem");
				assertThat(STRICT.valueToTree(container).findValues("hostPort")).isEmpty();
				assertThat(STRICT.valueToTree(container).findValues("host")).isEmpty();
			});
	}

	/** Of the manifests, and of the examples on pages that have a container. */
	static List<Named<PodSpec>> pods() throws IOException {
		List<Named<PodSpec>> pods = new ArrayList<>();
		try (Stream<Path> files = Files.walk(Path.of("../../docs"))) {
			for (Path file : files.filter((path) -> path.toString().matches("(?!.*node_modules).*\\.(md|ya?ml)"))
				.toList()) {
				String text = Files.readString(file);
				Stream<String> sources = file.toString().endsWith(".md")
						? YAML_BLOCK.matcher(text).results().map((block) -> block.group(1)) : Stream.of(text);
				sources.filter(CONTAINERS.asPredicate())
					.flatMap((source) -> parse(source).stream())
					.flatMap((resource) -> STRICT.valueToTree(resource).findParents("containers").stream())
					.forEach((pod) -> pods.add(Named.of(file.toString(), STRICT.convertValue(pod, PodSpec.class))));
			}
		}
		assertThat(pods).hasSizeGreaterThanOrEqualTo(3);
		return pods;
	}

	private static List<String> fields(Object model) {
		return STRICT.valueToTree(model).properties().stream().map(Map.Entry::getKey).toList();
	}

	@ParameterizedTest
	@ValueSource(strings = { "replica: 3", "replicas: many", "template: {spec: {gracePeriod: 60}}" })
	void whatKubernetesDoesNotKnowIsRefused(String field) {
		assertThatExceptionOfType(MismatchedInputException.class)
			.isThrownBy(() -> parse("{apiVersion: apps/v1, kind: Deployment, spec: {%s}}".formatted(field)));
	}

	private static List<HasMetadata> parse(String manifests) {
		List<HasMetadata> resources = new ArrayList<>();
		for (Object document : new Yaml().loadAll(manifests)) {
			Class<? extends HasMetadata> type = KINDS.get(String.valueOf(((Map<?, ?>) document).get("kind")));
			assertThat(type).as(document.toString()).isNotNull();
			HasMetadata resource = STRICT.convertValue(document, type);
			assertThat(resource.getApiVersion()).isEqualTo(HasMetadata.getApiVersion(type));
			resources.add(resource);
		}
		return resources;
	}

	private static Set<String> knownProperties() throws IOException {
		Set<String> known = new HashSet<>();
		for (URL metadata : Collections
			.list(ConfigMap.class.getClassLoader().getResources("META-INF/spring-configuration-metadata.json"))) {
			try (InputStream stream = metadata.openStream()) {
				JsonMapper.shared()
					.readTree(stream)
					.path("properties")
					.forEach((property) -> known.add(property.path("name").asString()));
			}
		}
		return known;
	}

}
