<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
		xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
	<modelVersion>4.0.0</modelVersion>
	<groupId>io.gobridge</groupId>
	<artifactId>gobridge-mqtt-parent</artifactId>
	<version>0.1.0-SNAPSHOT</version>
	<packaging>pom</packaging>
	<name>GoBridge MQTT</name>
	<description>A Spring Boot starter for MQTT 5 consumers that must not lose messages</description>
	<licenses>
		<license>
			<name>Apache License, Version 2.0</name>
			<url>https://www.apache.org/licenses/LICENSE-2.0</url>
		</license>
	</licenses>
	<developers>
		<developer>
			<name>The GoBridge MQTT developers</name>
		</developer>
	</developers>

	<modules>
		<module>gobridge-mqtt-bom</module>
		<module>gobridge-mqtt-autoconfigure</module>
		<module>gobridge-mqtt-starter</module>
		<module>gobridge-mqtt-test</module>
		<module>samples/telemetry</module>
		<module>samples/kafka-bridge</module>
		<module>samples/integration-flow</module>
		<module>samples/fleet</module>
		<module>benchmarks</module>
	</modules>

	<properties>
		<java.version>17</java.version>
		<maven.compiler.release>${java.version}</maven.compiler.release>
		<project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
		<project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
		<spring-boot.version>4.0.7</spring-boot.version>
		<paho.version>1.2.5</paho.version>
		<hivemq-ce.version>2025.5</hivemq-ce.version>
		<artemis-broker.version>2.55.0</artemis-broker.version>
		<activemq-classic.version>6.3.3</activemq-classic.version>
		<moquette.version>0.17</moquette.version>
		<hivemq-mqtt-client.version>1.4.2</hivemq-mqtt-client.version>
		<jspecify.version>1.0.0</jspecify.version>
		<nullaway.version>0.14.3</nullaway.version>
		<errorprone.version>2.42.0</errorprone.version>
		<!-- The last version that runs on Java 17. -->
		<checkstyle.version>12.3.1</checkstyle.version>
		<archunit.version>1.5.0</archunit.version>
		<kubernetes-model.version>7.5.2</kubernetes-model.version>
		<jooq.version>3.19.35</jooq.version>
		<jmh.version>1.37</jmh.version>
		<spring-javaformat.version>0.0.47</spring-javaformat.version>
		<kotlin-compiler.version>2.2.21</kotlin-compiler.version>
		<compiler.lint>all</compiler.lint>
		<!-- The virtual machine that runs the tests; by default the one that runs Maven. -->
		<test.jvm>${java.home}/bin/java</test.jvm>
		<test.jvm.args />
		<!-- Verifying classes slows the start of each context. It finds references to missing classes, so "promises", "full" and the other Boot lines keep it. -->
		<test.verification>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.verification>
		<!-- One after the other: the samples have one store each. -->
		<test.forks>1</test.forks>
		<!-- The default depends on the file system. Use "random" to find tests that share state. -->
		<surefire.runOrder>alphabetical</surefire.runOrder>
		<!-- Left to the profile "full". The tag "smoke" keeps one test of a slow class in every build. -->
		<test.excluded>slow &amp; !smoke</test.excluded>
		<!-- Which brokers of a @BrokerMatrix run: the usual ones, the further ones, or both. -->
		<test.brokers>usual</test.brokers>
		<!-- Prints the totals and the failures, and no line for each class. -->
		<test.quiet>true</test.quiet>
		<!-- What tests log goes to target/surefire-reports. -->
		<maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
		<!-- spring-boot:run runs the samples, not the modules that are built before them. -->
		<spring-boot.run.skip>true</spring-boot.run.skip>
	</properties>

	<dependencyManagement>
		<dependencies>
			<dependency>
				<groupId>io.gobridge</groupId>
				<artifactId>gobridge-mqtt-autoconfigure</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>io.gobridge</groupId>
				<artifactId>gobridge-mqtt-starter</artifactId>
				<version>${project.version}</version>
			</dependency>
			<dependency>
				<groupId>io.gobridge</groupId>
				<artifactId>gobridge-mqtt-test</artifactId>
				<version>${project.version}</version>
			</dependency>
			<!-- Before Boot's own list, so that no part of the broker comes from another version. -->
			<dependency>
				<groupId>org.apache.artemis</groupId>
				<artifactId>artemis-bom</artifactId>
				<version>${artemis-broker.version}</version>
				<type>pom</type>
				<scope>import</scope>
			</dependency>
			<dependency>
				<groupId>org.apache.activemq</groupId>
				<artifactId>activemq-bom</artifactId>
				<version>${activemq-classic.version}</version>
				<type>pom</type>
				<scope>import</scope>
			</dependency>
			<dependency>
				<groupId>org.springframework.boot</groupId>
				<artifactId>spring-boot-dependencies</artifactId>
				<version>${spring-boot.version}</version>
				<type>pom</type>
				<scope>import</scope>
			</dependency>
			<dependency>
				<groupId>org.eclipse.paho</groupId>
				<artifactId>org.eclipse.paho.mqttv5.client</artifactId>
				<version>${paho.version}</version>
			</dependency>
			<dependency>
				<groupId>com.hivemq</groupId>
				<artifactId>hivemq-community-edition-embedded</artifactId>
				<version>${hivemq-ce.version}</version>
			</dependency>
			<dependency>
				<groupId>org.apache.artemis</groupId>
				<artifactId>artemis-server</artifactId>
				<version>${artemis-broker.version}</version>
				<!-- What an embedded broker on one loopback port has no use for. -->
				<exclusions>
					<exclusion>
						<groupId>org.jgroups</groupId>
						<artifactId>jgroups</artifactId>
					</exclusion>
					<exclusion>
						<groupId>de.dentrassi.crypto</groupId>
						<artifactId>pem-keystore</artifactId>
					</exclusion>
					<exclusion>
						<groupId>com.nimbusds</groupId>
						<artifactId>nimbus-jose-jwt</artifactId>
					</exclusion>
					<exclusion>
						<groupId>org.snakeyaml</groupId>
						<artifactId>snakeyaml-engine</artifactId>
					</exclusion>
					<exclusion>
						<groupId>org.apache.commons</groupId>
						<artifactId>commons-dbcp2</artifactId>
					</exclusion>
					<exclusion>
						<groupId>org.apache.activemq</groupId>
						<artifactId>activemq-artemis-native</artifactId>
					</exclusion>
					<exclusion>
						<groupId>io.netty</groupId>
						<artifactId>netty-codec-haproxy</artifactId>
					</exclusion>
					<exclusion>
						<groupId>io.netty</groupId>
						<artifactId>netty-transport-native-epoll</artifactId>
					</exclusion>
					<exclusion>
						<groupId>io.netty</groupId>
						<artifactId>netty-transport-classes-epoll</artifactId>
					</exclusion>
					<exclusion>
						<groupId>io.netty</groupId>
						<artifactId>netty-transport-native-kqueue</artifactId>
					</exclusion>
					<exclusion>
						<groupId>io.netty</groupId>
						<artifactId>netty-transport-classes-kqueue</artifactId>
					</exclusion>
				</exclusions>
			</dependency>
			<dependency>
				<groupId>org.apache.artemis</groupId>
				<artifactId>artemis-mqtt-protocol</artifactId>
				<version>${artemis-broker.version}</version>
			</dependency>
			<dependency>
				<groupId>io.moquette</groupId>
				<artifactId>moquette-broker</artifactId>
				<version>${moquette.version}</version>
				<!-- What it needs of its dependencies comes with HiveMQ CE and H2. -->
				<exclusions>
					<exclusion>
						<groupId>*</groupId>
						<artifactId>*</artifactId>
					</exclusion>
				</exclusions>
			</dependency>
			<dependency>
				<groupId>com.hivemq</groupId>
				<artifactId>hivemq-mqtt-client</artifactId>
				<version>${hivemq-mqtt-client.version}</version>
			</dependency>
			<dependency>
				<groupId>org.jspecify</groupId>
				<artifactId>jspecify</artifactId>
				<version>${jspecify.version}</version>
			</dependency>
			<dependency>
				<groupId>com.tngtech.archunit</groupId>
				<artifactId>archunit</artifactId>
				<version>${archunit.version}</version>
			</dependency>
			<dependency>
				<groupId>io.fabric8</groupId>
				<artifactId>kubernetes-model-apps</artifactId>
				<version>${kubernetes-model.version}</version>
			</dependency>
			<dependency>
				<groupId>io.fabric8</groupId>
				<artifactId>kubernetes-model-policy</artifactId>
				<version>${kubernetes-model.version}</version>
			</dependency>
			<dependency>
				<groupId>org.openjdk.jmh</groupId>
				<artifactId>jmh-core</artifactId>
				<version>${jmh.version}</version>
			</dependency>
		</dependencies>
	</dependencyManagement>

	<build>
		<pluginManagement>
			<plugins>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-clean-plugin</artifactId>
					<version>3.5.0</version>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-install-plugin</artifactId>
					<version>3.1.4</version>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-deploy-plugin</artifactId>
					<version>3.1.4</version>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-resources-plugin</artifactId>
					<version>3.4.0</version>
					<configuration>
						<propertiesEncoding>UTF-8</propertiesEncoding>
					</configuration>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-jar-plugin</artifactId>
					<version>3.5.0</version>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-surefire-plugin</artifactId>
					<version>3.5.6</version>
					<configuration>
						<jvm>${test.jvm}</jvm>
						<forkCount>${test.forks}</forkCount>
						<excludedGroups>${test.excluded}</excludedGroups>
						<systemPropertyVariables>
							<test.brokers>${test.brokers}</test.brokers>
						</systemPropertyVariables>
						<statelessTestsetInfoReporter>
							<disable>${test.quiet}</disable>
						</statelessTestsetInfoReporter>
						<!-- On Java 24 and later Netty frees the buffers of Artemis's journal only if it may use Unsafe. -->
						<!-- What runs for seconds is not worth the second compiler, or a concurrent collector. -->
						<!-- Fixtures format ports and expected texts with the default locale. -->
						<argLine>-Xmx1g -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=128m -XX:+EnableDynamicAgentLoading -Dio.netty.noUnsafe=false -Duser.language=en -Duser.country=US ${test.verification} ${test.jvm.args}</argLine>
						<includes>
							<include>**/*Tests.java</include>
						</includes>
						<trimStackTrace>false</trimStackTrace>
					</configuration>
				</plugin>
				<plugin>
					<groupId>org.springframework.boot</groupId>
					<artifactId>spring-boot-maven-plugin</artifactId>
					<version>${spring-boot.version}</version>
				</plugin>
				<plugin>
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-compiler-plugin</artifactId>
					<version>3.14.1</version>
					<executions>
						<execution>
							<id>default-compile</id>
							<configuration>
								<compilerArgs combine.children="append">
									<!-- Javadoc with a broken link or tag is an error; a test finds what has none. -->
									<arg>-Xdoclint:all,-missing</arg>
									<!-- Linking a concatenation takes milliseconds, which add to the gap of a deployment. -->
									<arg>-XDstringConcat=inline</arg>
									<arg>-XDcompilePolicy=simple</arg>
									<arg>--should-stop=ifError=FLOW</arg>
									<!-- Besides nullness: no text may depend on the machine's locale or charset. -->
									<arg>-Xplugin:ErrorProne -XepDisableAllChecks -Xep:DefaultLocale:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:DefaultCharset:ERROR -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</arg>
								</compilerArgs>
							</configuration>
						</execution>
						<execution>
							<id>default-testCompile</id>
							<configuration>
								<!-- The processors describe only main code. -->
								<proc>none</proc>
							</configuration>
						</execution>
					</executions>
					<configuration>
						<parameters>true</parameters>
						<showWarnings>true</showWarnings>
						<compilerArgs>
							<arg>-Xlint:${compiler.lint},-processing,-serial,-exports,-requires-automatic</arg>
							<arg>-Werror</arg>
						</compilerArgs>
						<annotationProcessorPaths>
							<path>
								<groupId>com.google.errorprone</groupId>
								<artifactId>error_prone_core</artifactId>
								<version>${errorprone.version}</version>
							</path>
							<path>
								<groupId>com.uber.nullaway</groupId>
								<artifactId>nullaway</artifactId>
								<version>${nullaway.version}</version>
							</path>
							<path>
								<groupId>org.springframework.boot</groupId>
								<artifactId>spring-boot-configuration-processor</artifactId>
								<version>${spring-boot.version}</version>
							</path>
							<path>
								<groupId>org.springframework.boot</groupId>
								<artifactId>spring-boot-autoconfigure-processor</artifactId>
								<version>${spring-boot.version}</version>
							</path>
						</annotationProcessorPaths>
					</configuration>
				</plugin>
				<plugin>
					<!-- For "A fixed version" in docs/versions.md. -->
					<groupId>org.codehaus.mojo</groupId>
					<artifactId>versions-maven-plugin</artifactId>
					<version>2.21.0</version>
					<configuration>
						<generateBackupPoms>false</generateBackupPoms>
						<!-- So that the same commit and version give the same bytes. -->
						<updateBuildOutputTimestampPolicy>never</updateBuildOutputTimestampPolicy>
					</configuration>
				</plugin>
				<plugin>
					<!-- Run by .ci/lint/run, which chooses the files. -->
					<groupId>org.apache.maven.plugins</groupId>
					<artifactId>maven-checkstyle-plugin</artifactId>
					<version>3.6.0</version>
					<configuration>
						<configLocation>.ci/lint/checkstyle.xml</configLocation>
						<sourceDirectories>${project.basedir}</sourceDirectories>
					</configuration>
					<dependencies>
						<dependency>
							<groupId>com.puppycrawl.tools</groupId>
							<artifactId>checkstyle</artifactId>
							<version>${checkstyle.version}</version>
						</dependency>
					</dependencies>
				</plugin>
			</plugins>
		</pluginManagement>
		<plugins>
			<plugin>
				<groupId>io.spring.javaformat</groupId>
				<artifactId>spring-javaformat-maven-plugin</artifactId>
				<version>${spring-javaformat.version}</version>
				<executions>
					<execution>
						<phase>validate</phase>
						<goals>
							<goal>validate</goal>
						</goals>
					</execution>
				</executions>
			</plugin>
			<plugin>
				<!-- Surefire counts skipped tests, but keeps the reasons in its reports. -->
				<groupId>org.apache.maven.plugins</groupId>
				<artifactId>maven-antrun-plugin</artifactId>
				<version>3.1.0</version>
				<executions>
					<execution>
						<id>print-skip-reasons</id>
						<phase>verify</phase>
						<goals>
							<goal>run</goal>
						</goals>
						<configuration>
							<target>
								<concat taskname="skipped" encoding="UTF-8">
									<fileset dir="${project.build.directory}/surefire-reports" includes="TEST-*.xml" erroronmissingdir="false">
										<!-- Leaves out the reports of earlier builds. -->
										<date datetime="${maven.build.timestamp}" pattern="yyyy-MM-dd'T'HH:mm:ssX" when="after" />
									</fileset>
									<filterchain>
										<containsregex pattern="^ *&lt;skipped (?:message=&quot;|.*?Exception: )([^&quot;]*).*" replace="\1" />
										<sortfilter />
										<uniqfilter />
									</filterchain>
								</concat>
							</target>
						</configuration>
					</execution>
				</executions>
			</plugin>
		</plugins>
	</build>

	<profiles>
		<profile>
			<!-- What a release has beside the jars, and nobody else waits for: see CONTRIBUTING.md. -->
			<id>publish</id>
			<properties>
				<maven.install.skip>true</maven.install.skip>
				<altDeploymentRepository>staging::file://${maven.multiModuleProjectDirectory}/target/staging</altDeploymentRepository>
			</properties>
			<build>
				<plugins>
					<plugin>
						<groupId>org.codehaus.mojo</groupId>
						<artifactId>flatten-maven-plugin</artifactId>
						<version>1.8.0</version>
						<configuration>
							<flattenMode>ossrh</flattenMode>
							<updatePomFile>true</updatePomFile>
							<outputDirectory>${project.build.directory}</outputDirectory>
						</configuration>
						<executions>
							<execution>
								<phase>process-resources</phase>
								<goals>
									<goal>flatten</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-source-plugin</artifactId>
						<version>3.4.0</version>
						<configuration>
							<forceCreation>true</forceCreation>
						</configuration>
						<executions>
							<execution>
								<goals>
									<goal>jar-no-fork</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-javadoc-plugin</artifactId>
						<version>3.12.0</version>
						<configuration>
							<!-- The packages whose package-info says "Internal"; PublicApiTests compares. -->
							<excludePackageNames>io.gobridge.mqtt.actuate:io.gobridge.mqtt.autoconfigure.diagnostics:io.gobridge.mqtt.autoconfigure.properties:io.gobridge.mqtt.autoconfigure.ssl:io.gobridge.mqtt.autoconfigure.stores:io.gobridge.mqtt.deduplication:io.gobridge.mqtt.docker.compose:io.gobridge.mqtt.engine:io.gobridge.mqtt.engine.election:io.gobridge.mqtt.engine.inventory:io.gobridge.mqtt.inbox:io.gobridge.mqtt.inbox.log:io.gobridge.mqtt.inbox.queue:io.gobridge.mqtt.outbox:io.gobridge.mqtt.pause:io.gobridge.mqtt.reconcile:io.gobridge.mqtt.replica:io.gobridge.mqtt.replica.lease:io.gobridge.mqtt.replica.request:io.gobridge.mqtt.replica.volume:io.gobridge.mqtt.retire:io.gobridge.mqtt.route.json:io.gobridge.mqtt.route.key:io.gobridge.mqtt.route.method:io.gobridge.mqtt.route.payload:io.gobridge.mqtt.route.result:io.gobridge.mqtt.route.transaction:io.gobridge.mqtt.router.dispatch:io.gobridge.mqtt.router.failure:io.gobridge.mqtt.router.inbound:io.gobridge.mqtt.router.inbox:io.gobridge.mqtt.router.lane:io.gobridge.mqtt.router.settlement:io.gobridge.mqtt.router.support:io.gobridge.mqtt.router.traffic:io.gobridge.mqtt.runtime:io.gobridge.mqtt.session.lifecycle:io.gobridge.mqtt.testcontainers:io.gobridge.mqtt.transaction:io.gobridge.mqtt.transport.codec:io.gobridge.mqtt.transport.socket</excludePackageNames>
							<doclint>all,-missing</doclint>
							<notimestamp>true</notimestamp>
							<quiet>true</quiet>
						</configuration>
						<executions>
							<execution>
								<goals>
									<goal>jar</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.cyclonedx</groupId>
						<artifactId>cyclonedx-maven-plugin</artifactId>
						<version>2.9.3</version>
						<configuration>
							<outputFormat>json</outputFormat>
						</configuration>
						<executions>
							<execution>
								<phase>package</phase>
								<goals>
									<goal>makeBom</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
					<plugin>
						<groupId>org.apache.maven.plugins</groupId>
						<artifactId>maven-gpg-plugin</artifactId>
						<version>3.2.8</version>
						<executions>
							<execution>
								<goals>
									<goal>sign</goal>
								</goals>
							</execution>
						</executions>
					</plugin>
				</plugins>
			</build>
		</profile>
		<profile>
			<!-- Every test: also the slow ones, those in Kotlin, and those on further brokers. -->
			<id>full</id>
			<properties>
				<test.excluded/>
				<test.brokers>both</test.brokers>
				<test.verification/>
				<test.quiet>false</test.quiet>
			</properties>
		</profile>
		<profile>
			<!-- This and the next three divide what a build without profiles leaves out. TierTests checks that. -->
			<id>promises</id>
			<properties>
				<test.excluded>!slow | smoke | !promise</test.excluded>
				<test.verification/>
				<test.quiet>false</test.quiet>
			</properties>
		</profile>
		<profile>
			<!-- This and the next two go with "full", which they must follow here. -->
			<id>remaining</id>
			<properties>
				<test.excluded>!slow | smoke | promise | chaos</test.excluded>
				<test.brokers>usual</test.brokers>
			</properties>
		</profile>
		<profile>
			<id>chaos</id>
			<properties>
				<test.excluded>!slow | smoke | promise | !chaos</test.excluded>
				<test.brokers>usual</test.brokers>
			</properties>
		</profile>
		<profile>
			<id>other-brokers</id>
			<properties>
				<test.excluded>!matrix</test.excluded>
				<test.brokers>further</test.brokers>
			</properties>
		</profile>
		<profile>
			<!-- A test that -Dtest names runs even if it is slow, and prints its output. -->
			<id>named-tests</id>
			<activation>
				<property>
					<name>test</name>
				</property>
			</activation>
			<properties>
				<test.excluded/>
				<test.quiet>false</test.quiet>
				<maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
			</properties>
		</profile>
		<profile>
			<!-- The same build on another Boot line: -Pboot-4.1 or -Pboot-4.2 -->
			<id>boot-4.1</id>
			<properties>
				<spring-boot.version>4.1.2</spring-boot.version>
				<test.verification/>
			</properties>
		</profile>
		<profile>
			<id>boot-4.2</id>
			<properties>
				<spring-boot.version>4.2.0</spring-boot.version>
				<test.verification/>
				<!-- An older compiler cannot read this Boot's Kotlin libraries. -->
				<kotlin-compiler.version>2.4.21</kotlin-compiler.version>
				<!-- It deprecates what has no successor in Boot 4.0, such as Spring Integration's Paho adapters. -->
				<compiler.lint>all,-deprecation,-removal</compiler.lint>
			</properties>
		</profile>
		<profile>
			<!-- Newer than any that Boot manages. It reads missing primitives differently. -->
			<id>jackson-3.2</id>
			<dependencyManagement>
				<dependencies>
					<dependency>
						<groupId>com.fasterxml.jackson.core</groupId>
						<artifactId>jackson-annotations</artifactId>
						<version>2.22</version>
					</dependency>
					<dependency>
						<groupId>tools.jackson.core</groupId>
						<artifactId>jackson-core</artifactId>
						<version>3.2.4</version>
					</dependency>
					<dependency>
						<groupId>tools.jackson.core</groupId>
						<artifactId>jackson-databind</artifactId>
						<version>3.2.4</version>
					</dependency>
					<dependency>
						<groupId>tools.jackson.dataformat</groupId>
						<artifactId>jackson-dataformat-cbor</artifactId>
						<version>3.2.4</version>
					</dependency>
				</dependencies>
			</dependencyManagement>
		</profile>
	</profiles>
</project>
