// A Kotlin application that knows this project only as it is published: see "Publish" in CONTRIBUTING.md.
import org.springframework.boot.gradle.plugin.SpringBootPlugin

plugins {
	kotlin("jvm") version "2.4.21"
	kotlin("plugin.spring") version "2.4.21"
	id("org.springframework.boot") version "4.2.1"
}

repositories {
	exclusiveContent {
		forRepository { maven(file("../../target/staging")) }
		filter { includeGroup("io.gobridge") }
	}
	mavenCentral()
}

dependencies {
	implementation(platform(SpringBootPlugin.BOM_COORDINATES))
	implementation(platform("io.gobridge:gobridge-mqtt-bom:0.1.0-SNAPSHOT"))
	implementation("io.gobridge:gobridge-mqtt-starter")
	implementation("org.jetbrains.kotlin:kotlin-reflect")
	implementation("tools.jackson.module:jackson-module-kotlin")
	testImplementation("io.gobridge:gobridge-mqtt-test")
	testImplementation("org.springframework.boot:spring-boot-starter-test")
	testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

// The exclusion of docs/testing.md needs a class path of its own.
val routeTest = testing.suites.register<JvmTestSuite>("routeTest") {
	configurations[sources.implementationConfigurationName].extendsFrom(configurations.implementation.get())
	dependencies {
		implementation(project())
		implementation("io.gobridge:gobridge-mqtt-test") { exclude(group = "com.hivemq") }
		implementation("org.springframework.boot:spring-boot-starter-test")
	}
}

tasks.check {
	dependsOn(routeTest)
}

tasks.withType<Test> {
	useJUnitPlatform()
	testLogging {
		events("passed", "failed")
		exceptionFormat = org.gradle.api.tasks.testing.logging.TestExceptionFormat.FULL
	}
}
