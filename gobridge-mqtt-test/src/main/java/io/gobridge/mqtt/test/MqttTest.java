package io.gobridge.mqtt.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.autoconfigure.json.AutoConfigureJson;
import org.springframework.boot.test.context.filter.annotation.TypeExcludeFilters;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.env.Environment;
import org.springframework.test.context.BootstrapWith;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Tests the routes of an application without a broker, and without the rest of the
 * application: its beans with {@link io.gobridge.mqtt.route.MqttRoute @MqttRoute} methods
 * run with conversion, validation, retry and dead letters as in production, and a
 * {@link MqttRouteTester} sends them messages.
 * <p>
 * Component scanning finds beans with routes, inherited ones too, providers of routes,
 * and the interceptors and converters for their messages (see {@link #includeFilters()}
 * for more). Services, repositories, controllers and configuration classes with their
 * {@code @Bean} methods are left out: a test provides them, usually with
 * {@code @MockitoBean} or {@code @Import}. For the whole application without a broker use
 * {@link AutoConfigureMqttRouteTester @AutoConfigureMqttRouteTester} on a
 * {@code @SpringBootTest} instead.
 * <p>
 * Everything under {@code gobridge.mqtt} applies, except what reaches outside the test:
 * where sessions connect and where they store data. Retries do not wait, unless
 * {@link #properties()} say so. Routes that de-duplicate need no database: their keys are
 * kept in memory until the test method ends. An inbox is bypassed, and an outage is
 * waited out for five seconds.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@BootstrapWith(MqttTestContextBootstrapper.class)
@ExtendWith(SpringExtension.class)
@OverrideAutoConfiguration(enabled = false)
@TypeExcludeFilters(MqttTypeExcludeFilter.class)
@AutoConfigureJson
@AutoConfigureMqttRouteTester
@ImportAutoConfiguration
public @interface MqttTest {

	/**
	 * Properties in the form {@code key=value} that are added to the {@link Environment}
	 * before the test runs, and win over all others.
	 * @return the properties
	 */
	String[] properties() default {};

	/**
	 * Whether component scanning finds beans with routes and their converters. Without
	 * it, only {@link #includeFilters()} count.
	 * @return whether the default filters are used
	 */
	boolean useDefaultFilters() default true;

	/**
	 * Finds further beans.
	 * @return the filters
	 */
	ComponentScan.Filter[] includeFilters() default {};

	/**
	 * Leaves out beans that would be found.
	 * @return the filters
	 */
	ComponentScan.Filter[] excludeFilters() default {};

	/**
	 * Leaves out auto-configurations that would be applied.
	 * @return the auto-configurations
	 */
	@AliasFor(annotation = ImportAutoConfiguration.class, attribute = "exclude")
	Class<?>[] excludeAutoConfiguration() default {};

}
