package io.gobridge.mqtt.documentation;

import java.util.List;

import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Hides the Spring Boot modules that only tests of the manual's examples need, unless an
 * application names them in {@code recipe.modules}. Otherwise every test application
 * would get a login and an entity manager.
 */
class RecipeModules implements AutoConfigurationImportFilter, EnvironmentAware {

	private static final List<String> MODULES = List.of("flyway", "hibernate", "jooq", "liquibase", "security");

	private List<String> hidden = List.of();

	@Override
	public void setEnvironment(Environment environment) {
		List<String> wanted = List.of(environment.getProperty("recipe.modules", "").split(","));
		this.hidden = MODULES.stream()
			.filter((module) -> !wanted.contains(module))
			.map((module) -> "org.springframework.boot." + module + ".")
			.toList();
	}

	@Override
	public boolean[] match(String[] candidates, AutoConfigurationMetadata metadata) {
		boolean[] matches = new boolean[candidates.length];
		for (int i = 0; i < candidates.length; i++) {
			matches[i] = candidates[i] == null || this.hidden.stream().noneMatch(candidates[i]::startsWith);
		}
		return matches;
	}

}
