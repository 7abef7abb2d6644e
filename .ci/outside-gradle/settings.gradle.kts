pluginManagement {
	repositories {
		mavenCentral()
	}
}

rootProject.name = "outside-gradle"
