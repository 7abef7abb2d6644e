package io.gobridge.mqtt.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.UrlResource;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.util.ResourceUtils;

/**
 * Distinguishes the properties that a test or its resources set from those that the real
 * application has too. A property whose owner is unclear, such as a system property or an
 * environment variable, counts as the application's.
 */
final class TestOwnedProperties {

	/**
	 * The names of the property sources that belong to the test.
	 * {@code TestPropertyValues} names its source "test".
	 */
	private final Set<String> sources = new HashSet<>(
			Set.of(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME, "Dynamic Test Properties", "test",
					CommandLinePropertySource.COMMAND_LINE_PROPERTY_SOURCE_NAME));

	private final List<Path> roots = new ArrayList<>(List.of(Path.of("src", "test").toAbsolutePath()));

	TestOwnedProperties(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
		CodeSource code = configuration.getTestClass().getProtectionDomain().getCodeSource();
		Path classes = (code != null) ? pathOf(new UrlResource(code.getLocation())) : null;
		if (classes != null) {
			this.roots.addAll(resourceRoots(classes));
		}
		// Properties from @TestPropertySource files have no origin, so they are
		// recognized by their source's name, which is the resource's description.
		configuration.getPropertySourceDescriptors()
			.stream()
			.flatMap((descriptor) -> descriptor.locations().stream())
			.flatMap((location) -> resources(context, location))
			.filter(this::isTestResource)
			.forEach((resource) -> this.sources.add(resource.getDescription()));
	}

	/**
	 * Returns the directories where Maven, Gradle and IntelliJ IDEA put the resources
	 * that belong to a directory of classes.
	 */
	static List<Path> resourceRoots(Path classes) {
		return List.of(classes, classes.resolve("../../../resources/" + classes.getFileName()).normalize(),
				classes.resolveSibling("resources"));
	}

	private static Stream<Resource> resources(ConfigurableApplicationContext context, String location) {
		try {
			return Stream.of(context.getResources(context.getEnvironment().resolvePlaceholders(location)));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Whether all properties of a source are the test's. */
	boolean includesAll(PropertySource<?> source) {
		return this.sources.contains(source.getName());
	}

	boolean includes(@Nullable ConfigurationProperty property) {
		return property != null && property.getOrigin() instanceof PropertySourceOrigin origin && (includesAll(
				origin.getPropertySource())
				|| (origin.getOrigin() instanceof TextResourceOrigin text && isTestResource(text.getResource())));
	}

	private boolean isTestResource(@Nullable Resource resource) {
		Path path = (resource != null) ? pathOf(resource) : null;
		return path != null && this.roots.stream().anyMatch(path::startsWith);
	}

	/**
	 * Returns the path of a resource's file or of the jar that contains it, or
	 * {@code null} if it has neither.
	 */
	private static @Nullable Path pathOf(Resource resource) {
		try {
			return ResourceUtils.getFile(ResourceUtils.extractJarFileURL(resource.getURL()))
				.toPath()
				.toAbsolutePath()
				.normalize();
		}
		catch (IOException ex) {
			return null;
		}
	}

}
