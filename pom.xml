<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-parent</artifactId>
        <version>4.2.1</version>
        <relativePath/>
    </parent>

    <groupId>io.holdfast</groupId>
    <artifactId>holdfast</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <name>Holdfast</name>
    <description>Locks, queues and a coherent cache over HTTP, replicated with Raft</description>

    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>

    <properties>
        <java.version>25</java.version>
        <start-class>io.holdfast.HoldfastApplication</start-class>

        <!-- Libraries that Spring Boot does not manage. -->
        <ratis.version>3.3.1</ratis.version>
        <resilience4j.version>2.4.0</resilience4j.version>
        <springdoc.version>3.4.0</springdoc.version>
        <!-- With the native libraries of all platforms; this release has no smaller file for one of them. -->
        <rocksdb.version>11.14.0</rocksdb.version>
        <archunit.version>1.5.1</archunit.version>
        <kubernetes-client.version>27.0.1</kubernetes-client.version>
        <playwright.version>1.64.0</playwright.version>

        <!-- Newer than the version that Spring Boot manages. -->
        <commons-codec.version>1.23.0</commons-codec.version>

        <!-- Build tools. -->
        <spotless.version>3.12.0</spotless.version>
        <palantir-java-format.version>2.103.0</palantir-java-format.version>
        <errorprone.version>2.54.0</errorprone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <jacoco.version>0.8.16</jacoco.version>
        <openapi-generator.version>7.29.0</openapi-generator.version>
        <!-- Version 3.11 cannot copy the generator's jar from a repository that lacks its parent POM. -->
        <maven-dependency-plugin.version>3.10.0</maven-dependency-plugin.version>
        <shade.append>org.apache.maven.plugins.shade.resource.AppendingTransformer</shade.append>

        <!--
            Error Prone: its own errors, none of its warnings, and these warnings turned into errors.
            Each value stays on one line: javac reads the whole as one argument.
        -->
        <errorprone.arithmetic>-Xep:IntLongMath:ERROR -Xep:NarrowingCompoundAssignment:ERROR -Xep:OperatorPrecedence:ERROR -Xep:BoxedPrimitiveConstructor:ERROR</errorprone.arithmetic>
        <errorprone.equality>-Xep:EqualsUnsafeCast:ERROR -Xep:NonOverridingEquals:ERROR -Xep:ReferenceEquality:ERROR</errorprone.equality>
        <errorprone.flow>-Xep:FallThrough:ERROR -Xep:Finally:ERROR -Xep:MissingCasesInEnumSwitch:ERROR -Xep:ModifyCollectionInEnhancedForLoop:ERROR</errorprone.flow>
        <errorprone.locking>-Xep:DoubleCheckedLocking:ERROR -Xep:LockNotBeforeTry:ERROR -Xep:NonAtomicVolatileUpdate:ERROR -Xep:WaitNotInLoop:ERROR</errorprone.locking>
        <errorprone.synchronizing>-Xep:SynchronizeOnNonFinalField:ERROR -Xep:UnsynchronizedOverridesSynchronized:ERROR -Xep:StaticAssignmentInConstructor:ERROR</errorprone.synchronizing>
        <errorprone.io>-Xep:ByteBufferBackingArray:ERROR -Xep:CatchAndPrintStackTrace:ERROR -Xep:DefaultCharset:ERROR -Xep:StreamResourceLeak:ERROR</errorprone.io>
        <errorprone.tidiness>-Xep:ClassCanBeStatic:ERROR -Xep:InconsistentCapitalization:ERROR -Xep:MissingOverride:ERROR</errorprone.tidiness>
        <errorprone.unused>-Xep:UnusedMethod:ERROR -Xep:UnusedNestedClass:ERROR -Xep:UnusedVariable:ERROR</errorprone.unused>
        <errorprone.bugs>${errorprone.arithmetic} ${errorprone.equality} ${errorprone.flow} ${errorprone.locking}</errorprone.bugs>
        <errorprone.habits>${errorprone.synchronizing} ${errorprone.io} ${errorprone.tidiness} ${errorprone.unused}</errorprone.habits>
        <errorprone.checks>-XepDisableAllWarnings ${errorprone.bugs} ${errorprone.habits}</errorprone.checks>
        <nullaway.checks>-Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</nullaway.checks>

        <!-- JaCoCo's prepare-agent puts its agent in front of this; it stays empty without. -->
        <argLine/>
        <!-- Measuring coverage slows the models and simulations down. -->
        <jacoco.skip>true</jacoco.skip>
        <!-- True (profile soak) makes the randomized tests run much longer. -->
        <holdfast.soak>false</holdfast.soak>
        <!-- If true, expensive randomized tests use more seeds, and process tests try all faults with unthrottled clients. -->
        <holdfast.thorough>false</holdfast.thorough>
        <!-- The default build is the fast tier; the profiles below add the rest. -->
        <test.compiler-option>-proc:none</test.compiler-option>
        <test.excluded-tags>slow,speed,prove</test.excluded-tags>
        <system-tests.skip>true</system-tests.skip>
        <processes.skip>true</processes.skip>
        <containers.skip>true</containers.skip>
        <test.heap>2g</test.heap>
        <test.huge-pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off</test.huge-pages>
        <!-- Concurrent tests share these pools, and one test must not occupy all of their threads. -->
        <test.pools>-Djdk.virtualThreadScheduler.parallelism=8 -Djava.util.concurrent.ForkJoinPool.common.parallelism=8</test.pools>
        <!-- With several JVMs, each runs one class at a time, and only its tests overlap. -->
        <test.processes>1</test.processes>
        <!-- Concurrent runs of process tests need separate summary files. -->
        <processes.summary>processes-summary</processes.summary>
        <!-- Options for the JVM of the process tests; -DargLine does not reach it. -->
        <processes.jvm-options/>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-webmvc</artifactId>
            <exclusions>
                <!-- Unused, and its filter would run for every request. -->
                <exclusion>
                    <groupId>org.apache.tomcat.embed</groupId>
                    <artifactId>tomcat-embed-websocket</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-actuator</artifactId>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-validation</artifactId>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-security</artifactId>
        </dependency>
        <!-- Validates JWTs if an issuer is configured. -->
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-security-oauth2-resource-server</artifactId>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-data-redis</artifactId>
        </dependency>
        <dependency>
            <groupId>io.github.resilience4j</groupId>
            <artifactId>resilience4j-spring-boot4</artifactId>
            <version>${resilience4j.version}</version>
        </dependency>
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-registry-prometheus</artifactId>
        </dependency>
        <!-- Traces. Without Boot's starter, which would initialize OpenTelemetry even if no endpoint is set. -->
        <dependency>
            <groupId>io.micrometer</groupId>
            <artifactId>micrometer-tracing-bridge-otel</artifactId>
        </dependency>
        <dependency>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-exporter-otlp</artifactId>
            <exclusions>
                <!-- Replaced by the JDK's HTTP client, which needs neither OkHttp nor Kotlin. -->
                <exclusion>
                    <groupId>io.opentelemetry</groupId>
                    <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-exporter-sender-jdk</artifactId>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>org.springdoc</groupId>
            <artifactId>springdoc-openapi-starter-webmvc-ui</artifactId>
            <version>${springdoc.version}</version>
        </dependency>
        <dependency>
            <groupId>tools.jackson.dataformat</groupId>
            <artifactId>jackson-dataformat-cbor</artifactId>
        </dependency>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>

        <dependency>
            <groupId>org.apache.ratis</groupId>
            <artifactId>ratis-server</artifactId>
            <version>${ratis.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.ratis</groupId>
            <artifactId>ratis-grpc</artifactId>
            <version>${ratis.version}</version>
            <!-- Tests of Ratis itself run it with its own transport. -->
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.github.ben-manes.caffeine</groupId>
            <artifactId>caffeine</artifactId>
        </dependency>
        <dependency>
            <groupId>commons-codec</groupId>
            <artifactId>commons-codec</artifactId>
        </dependency>
        <dependency>
            <groupId>org.rocksdb</groupId>
            <artifactId>rocksdbjni</artifactId>
            <version>${rocksdb.version}</version>
        </dependency>

        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-webmvc-test</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-actuator-test</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-testcontainers</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.testcontainers</groupId>
            <artifactId>testcontainers-junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- CI starts its lanes without Maven. -->
        <dependency>
            <groupId>org.junit.platform</groupId>
            <artifactId>junit-platform-launcher</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.tngtech.archunit</groupId>
            <artifactId>archunit</artifactId>
            <version>${archunit.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.microsoft.playwright</groupId>
            <artifactId>playwright</artifactId>
            <version>${playwright.version}</version>
            <scope>test</scope>
            <exclusions>
                <!-- 200 MB of Node.js for five platforms; the tests use the installed one. -->
                <exclusion>
                    <groupId>com.microsoft.playwright</groupId>
                    <artifactId>driver-bundle</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <!-- The Java client that GeneratedClientsIT generates uses Jackson 2. -->
        <dependency>
            <groupId>com.fasterxml.jackson.datatype</groupId>
            <artifactId>jackson-datatype-jsr310</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- The API's own types, to check the files in k8s/ against. -->
        <dependency>
            <groupId>io.kubernetes</groupId>
            <artifactId>client-java-api</artifactId>
            <version>${kubernetes-client.version}</version>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <finalName>holdfast</finalName>
        <resources>
            <resource>
                <directory>src/main/resources</directory>
            </resource>
            <!-- Records the commit; -Dholdfast.commit=... specifies it for sources outside of Git. -->
            <resource>
                <directory>src/main/filtered</directory>
                <filtering>true</filtering>
            </resource>
            <!-- The API document, which springdoc would take seconds to generate in each node. -->
            <resource>
                <directory>docs</directory>
                <includes>
                    <include>openapi.json</include>
                </includes>
            </resource>
        </resources>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-failsafe-plugin</artifactId>
                    <configuration>
                        <argLine>@{argLine} ${processes.jvm-options} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Xmx1g</argLine>
                        <trimStackTrace>false</trimStackTrace>
                        <failIfNoTests>false</failIfNoTests>
                        <systemPropertyVariables>
                            <holdfast.soak>${holdfast.soak}</holdfast.soak>
                            <holdfast.thorough>${holdfast.thorough}</holdfast.thorough>
                            <holdfast.jar>${project.build.directory}/holdfast.jar</holdfast.jar>
                        </systemPropertyVariables>
                    </configuration>
                    <executions>
                        <!-- Declared by the parent; replaced by the executions "processes" and "containers". -->
                        <execution>
                            <id>default</id>
                            <phase>none</phase>
                        </execution>
                    </executions>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <executions>
                    <execution>
                        <id>rules</id>
                        <phase>validate</phase>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireMavenVersion>
                                    <version>[3.10,)</version>
                                    <message>Maven 3.10 or later is required; use ./mvnw, which downloads it.</message>
                                </requireMavenVersion>
                                <requireJavaVersion>
                                    <version>[25,)</version>
                                    <message>JDK 25 or later is required; install one, and set JAVA_HOME to it.</message>
                                </requireJavaVersion>
                                <dependencyConvergence/>
                                <bannedDependencies>
                                    <excludes>
                                        <exclude>org.projectlombok</exclude>
                                        <exclude>org.mapstruct</exclude>
                                        <exclude>com.google.guava</exclude>
                                        <exclude>junit</exclude>
                                        <exclude>org.junit.vintage</exclude>
                                    </excludes>
                                </bannedDependencies>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <version>${spotless.version}</version>
                <configuration>
                    <java>
                        <includes>
                            <include>src/*/java/**/*.java</include>
                        </includes>
                        <!-- It also orders the imports and drops the unused ones. -->
                        <palantirJavaFormat>
                            <version>${palantir-java-format.version}</version>
                        </palantirJavaFormat>
                    </java>
                </configuration>
                <executions>
                    <execution>
                        <id>check</id>
                        <phase>validate</phase>
                        <goals>
                            <goal>check</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <!-- The bill of materials, which /actuator/sbom shows to operators; configured by the parent. -->
            <plugin>
                <groupId>org.cyclonedx</groupId>
                <artifactId>cyclonedx-maven-plugin</artifactId>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <!-- The compiler runs in Maven's JVM, whose internals .mvn/jvm.config opens to Error Prone. -->
                    <showWarnings>true</showWarnings>
                    <compilerArgs>
                        <arg>-Xlint:all,-processing,-serial,-classfile,-this-escape</arg>
                        <arg>-Werror</arg>
                        <arg>-XDcompilePolicy=simple</arg>
                        <arg>--should-stop=ifError=FLOW</arg>
                    </compilerArgs>
                    <annotationProcessorPaths>
                        <!-- Editors complete the properties from its metadata, and a node refuses those that are not in it. -->
                        <path>
                            <groupId>org.springframework.boot</groupId>
                            <artifactId>spring-boot-configuration-processor</artifactId>
                            <version>${project.parent.version}</version>
                        </path>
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
                    </annotationProcessorPaths>
                </configuration>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration>
                            <compilerArgs combine.children="append">
                                <arg>-Xplugin:ErrorProne ${errorprone.checks} ${nullaway.checks}</arg>
                            </compilerArgs>
                            <excludes>
                                <exclude>io/holdfast/HoldfastApplication.java</exclude>
                            </excludes>
                        </configuration>
                    </execution>
                    <!-- An older JVM must be able to load the main class, which reports the required version. -->
                    <execution>
                        <id>main-class</id>
                        <goals>
                            <goal>compile</goal>
                        </goals>
                        <configuration>
                            <release>17</release>
                            <proc>none</proc>
                            <implicit>none</implicit>
                            <includes>
                                <include>io/holdfast/HoldfastApplication.java</include>
                            </includes>
                        </configuration>
                    </execution>
                    <execution>
                        <id>default-testCompile</id>
                        <configuration>
                            <compilerArgs combine.children="append">
                                <arg>${test.compiler-option}</arg>
                                <!-- As in the Java client, where a resource is often a lock that is only held. -->
                                <arg>-Xlint:-try</arg>
                                <!-- Otherwise each JVM generates code for each concatenation that it executes. -->
                                <arg>-XDstringConcat=inline</arg>
                            </compilerArgs>
                            <!-- It needs the starter; the conformance suite compiles it. -->
                            <testExcludes>
                                <testExclude>**/SpringAdapter.java</testExclude>
                            </testExcludes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <forkCount>${test.processes}</forkCount>
                    <excludedGroups>${test.excluded-tags}</excludedGroups>
                    <includes>
                        <include>**/*Test.java</include>
                    </includes>
                    <!-- C1 only: halves the CPU time of controller tests, and does not slow the simulation. -->
                    <!-- With the default room for code and classes, the JVM collects the whole heap again and again. -->
                    <!-- Full collections leave no garbage in place, so that UsedHeap needs fewer of them. -->
                    <argLine>@{argLine} -Dholdfast.test-process=${surefire.forkNumber} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow ${test.huge-pages} ${test.pools} -Xms1g -Xmx${test.heap} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=256m -XX:MarkSweepAlwaysCompactCount=1</argLine>
                    <trimStackTrace>false</trimStackTrace>
                    <systemPropertyVariables>
                        <holdfast.soak>${holdfast.soak}</holdfast.soak>
                        <holdfast.thorough>${holdfast.thorough}</holdfast.thorough>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>system-tests</id>
                        <goals>
                            <goal>add-test-source</goal>
                        </goals>
                        <configuration>
                            <skipAddTestSource>${system-tests.skip}</skipAddTestSource>
                            <sources>
                                <source>src/it/java</source>
                            </sources>
                        </configuration>
                    </execution>
                    <!-- The Java client belongs to another build, so it cannot be a dependency unless it is installed. -->
                    <execution>
                        <id>client-classes</id>
                        <goals>
                            <goal>add-test-resource</goal>
                        </goals>
                        <configuration>
                            <skipAddTestResource>${system-tests.skip}</skipAddTestResource>
                            <resources>
                                <resource>
                                    <directory>clients/java/holdfast-client/target/classes</directory>
                                </resource>
                            </resources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- The tests of src/it need the Java client and the command line. The launcher builds them if necessary. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>command-line</id>
                        <phase>generate-test-sources</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <skip>${system-tests.skip}</skip>
                            <target>
                                <exec executable="bash" dir="${basedir}" failonerror="true">
                                    <arg line="holdfast version"/>
                                </exec>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- Downloads the OpenAPI generator for GeneratedClientsIT. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>client-generator</id>
                        <phase>pre-integration-test</phase>
                        <goals>
                            <goal>copy</goal>
                        </goals>
                        <configuration>
                            <skip>${processes.skip}</skip>
                            <artifactItems>
                                <artifactItem>
                                    <groupId>org.openapitools</groupId>
                                    <artifactId>openapi-generator-cli</artifactId>
                                    <version>${openapi-generator.version}</version>
                                </artifactItem>
                            </artifactItems>
                            <outputDirectory>${project.build.directory}/tools</outputDirectory>
                            <stripVersion>true</stripVersion>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <executions>
                    <execution>
                        <id>processes</id>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                        <configuration>
                            <skip>${processes.skip}</skip>
                            <includes>
                                <include>**/*IT.java</include>
                            </includes>
                            <excludes>
                                <exclude>**/*ContainerIT.java</exclude>
                            </excludes>
                            <summaryFile>${project.build.directory}/failsafe-reports/${processes.summary}.xml</summaryFile>
                        </configuration>
                    </execution>
                    <execution>
                        <id>containers</id>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                        <configuration>
                            <skip>${containers.skip}</skip>
                            <includes>
                                <include>**/*ContainerIT.java</include>
                            </includes>
                            <summaryFile>${project.build.directory}/failsafe-reports/containers-summary.xml</summaryFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.jacoco</groupId>
                <artifactId>jacoco-maven-plugin</artifactId>
                <version>${jacoco.version}</version>
                <executions>
                    <execution>
                        <id>agent</id>
                        <goals>
                            <goal>prepare-agent</goal>
                        </goals>
                    </execution>
                    <execution>
                        <id>report</id>
                        <phase>verify</phase>
                        <goals>
                            <goal>report</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <!-- The existing file is the flat jar of an earlier build. -->
                    <forceCreation>true</forceCreation>
                    <archive>
                        <manifestEntries>
                            <!-- RocksDB loads a native library. -->
                            <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.springframework.boot</groupId>
                <artifactId>spring-boot-maven-plugin</artifactId>
                <configuration>
                    <jvmArguments>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</jvmArguments>
                </configuration>
                <executions>
                    <execution>
                        <id>build-info</id>
                        <goals>
                            <goal>build-info</goal>
                        </goals>
                    </execution>
                    <!-- The image and the packages extract this jar, so that each library remains a file of its own. -->
                    <execution>
                        <id>repackage</id>
                        <configuration>
                            <classifier>layers</classifier>
                            <attach>false</attach>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!--
                The executable jar is flat, because Spring Boot's loader for nested jars can deadlock virtual threads:
                https://github.com/spring-projects/spring-boot/issues/51463
                PlainJarIT fails if a file of one library hides that of another.
            -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default</id>
                        <configuration>
                            <createDependencyReducedPom>false</createDependencyReducedPom>
                            <filters combine.children="append">
                                <filter>
                                    <artifact>*:*</artifact>
                                    <excludes>
                                        <exclude>**/module-info.class</exclude>
                                        <exclude>META-INF/native-image/**</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                            <transformers combine.children="append">
                                <transformer implementation="${shade.append}">
                                    <resource>META-INF/spring-autoconfigure-metadata.properties</resource>
                                </transformer>
                                <transformer implementation="${shade.append}">
                                    <resource>META-INF/LICENSE</resource>
                                </transformer>
                                <transformer implementation="${shade.append}">
                                    <resource>META-INF/LICENSE.md</resource>
                                </transformer>
                                <transformer implementation="${shade.append}">
                                    <resource>META-INF/LICENSE.txt</resource>
                                </transformer>
                                <transformer implementation="${shade.append}">
                                    <resource>META-INF/NOTICE</resource>
                                </transformer>
                                <transformer implementation="${shade.append}">
                                    <resource>META-INF/NOTICE.md</resource>
                                </transformer>
                                <transformer implementation="${shade.append}">
                                    <resource>META-INF/NOTICE.txt</resource>
                                </transformer>
                            </transformers>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!--
            Reads the commit of a clone or worktree; if git is missing or fails, the commit is unknown.
            git-commit-id-maven-plugin 9.2 would report the main checkout's commit in a linked worktree.
        -->
        <profile>
            <id>git-checkout</id>
            <activation>
                <file>
                    <exists>${basedir}/.git</exists>
                </file>
            </activation>
            <build>
                <filters>
                    <filter>${project.build.directory}/git.properties</filter>
                </filters>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-antrun-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>commit</id>
                                <phase>initialize</phase>
                                <goals>
                                    <goal>run</goal>
                                </goals>
                                <configuration>
                                    <target>
                                        <exec executable="git" outputproperty="git.commit.id" errorproperty="git.error"
                                              failifexecutionfails="false">
                                            <arg line="rev-parse --verify HEAD"/>
                                        </exec>
                                        <property name="git.commit.id" value=""/>
                                        <!-- Exporting the property instead would warn of each property that Maven already has. -->
                                        <echo file="${project.build.directory}/git.properties" message="git.commit.id=${git.commit.id}"/>
                                    </target>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>

        <!-- Only the jar, without tests and static checks. -->
        <profile>
            <id>quick</id>
            <properties>
                <maven.test.skip>true</maven.test.skip>
                <spotless.check.skip>true</spotless.check.skip>
                <enforcer.skipRules>dependencyConvergence,bannedDependencies</enforcer.skipRules>
                <errorprone.checks>-XepDisableAllChecks</errorprone.checks>
                <nullaway.checks>-Xep:NullAway:OFF</nullaway.checks>
            </properties>
        </profile>

        <!-- Adds the slow, process and container tests. -DskipITs omits the last two. -->
        <profile>
            <id>full</id>
            <properties>
                <test.compiler-option>-Xplugin:ErrorProne ${errorprone.checks} -Xep:NullAway:OFF -XepExcludedPaths:.*/holdfast-client/src/.*</test.compiler-option>
                <test.excluded-tags/>
                <test.processes>3</test.processes>
                <system-tests.skip>false</system-tests.skip>
                <processes.skip>false</processes.skip>
                <containers.skip>false</containers.skip>
            </properties>
        </profile>

        <!-- A test that is named with -Dtest runs even if it is slow. -->
        <profile>
            <id>named-tests</id>
            <activation>
                <property>
                    <name>test</name>
                </property>
            </activation>
            <properties>
                <test.excluded-tags/>
                <test.processes>3</test.processes>
            </properties>
        </profile>

        <!-- Adds the tests that start nodes as processes from the packaged jar. -->
        <profile>
            <id>processes</id>
            <properties>
                <system-tests.skip>false</system-tests.skip>
                <processes.skip>false</processes.skip>
            </properties>
        </profile>

        <!-- Adds the tests that need a Docker engine. -->
        <profile>
            <id>containers</id>
            <properties>
                <system-tests.skip>false</system-tests.skip>
                <containers.skip>false</containers.skip>
            </properties>
        </profile>

        <!-- The randomized tests with many more steps; reproduce one with -Dseed=... -->
        <profile>
            <id>soak</id>
            <properties>
                <test.excluded-tags/>
                <!-- ModelTest then searches up to 30 million states. -->
                <test.heap>10g</test.heap>
                <holdfast.soak>true</holdfast.soak>
                <holdfast.thorough>true</holdfast.thorough>
            </properties>
        </profile>
    </profiles>
</project>
