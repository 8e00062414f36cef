<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.holdfast</groupId>
    <artifactId>holdfast-clients</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <packaging>pom</packaging>
    <name>Holdfast clients</name>
    <description>Holdfast clients for Java 25 and later</description>

    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>

    <modules>
        <module>holdfast-client</module>
        <module>holdfast-cli</module>
        <module>holdfast-spring-boot-starter</module>
        <module>holdfast-test-server</module>
        <module>holdfast-spring-boot-test</module>
        <module>holdfast-testcontainers</module>
        <module>database-tests</module>
        <module>sample</module>
    </modules>

    <properties>
        <maven.compiler.release>25</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <!-- The server that the tests start; built by ./mvnw package in the root of the repository. -->
        <holdfast.jar>${maven.multiModuleProjectDirectory}/target/holdfast.jar</holdfast.jar>
        <spring-boot.version>4.2.1</spring-boot.version>
        <japicmp.version>1.1.0</japicmp.version>
        <shedlock.version>7.12.0</shedlock.version>
        <junit.version>6.1.3</junit.version>
        <spotless.version>3.12.0</spotless.version>
        <palantir-java-format.version>2.103.0</palantir-java-format.version>
        <errorprone.version>2.54.0</errorprone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <jspecify.version>1.0.1</jspecify.version>

        <!-- The same checks as in the server's pom.xml. Each value stays on one line. -->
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
        <nullaway.checks>-Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.holdfast -XepOpt:NullAway:JSpecifyMode=true</nullaway.checks>
        <errorprone.plugin>-Xplugin:ErrorProne ${errorprone.checks} -XepExcludedPaths:${errorprone.exempt-pattern}</errorprone.plugin>
        <!-- Every file is checked unless its module names it in these properties. -->
        <errorprone.exempt>none</errorprone.exempt>
        <nullaway.exempt>none</nullaway.exempt>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>org.junit</groupId>
                <artifactId>junit-bom</artifactId>
                <version>${junit.version}</version>
                <type>pom</type>
                <scope>import</scope>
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
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>3.16.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <version>3.7.0</version>
                    <configuration>
                        <properties>
                            <!-- Test classes run concurrently, because they mostly wait. -->
                            <configurationParameters>
                                junit.jupiter.execution.parallel.enabled = true
                                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                                junit.jupiter.execution.parallel.config.strategy = fixed
                                junit.jupiter.execution.parallel.config.fixed.parallelism = 8
                            </configurationParameters>
                        </properties>
                        <systemPropertyVariables>
                            <holdfast.jar>${holdfast.jar}</holdfast.jar>
                            <holdfast.test.jar>${maven.multiModuleProjectDirectory}/target/holdfast.jar</holdfast.test.jar>
                            <holdfast.root>${maven.multiModuleProjectDirectory}</holdfast.root>
                        </systemPropertyVariables>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>3.5.1</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <version>3.8.0</version>
                <inherited>false</inherited>
                <executions>
                    <execution>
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
                                    <message>JDK 25 or later is required; set JAVA_HOME to one.</message>
                                </requireJavaVersion>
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
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <version>3.9.1</version>
                <executions>
                    <execution>
                        <id>errorprone-exemptions</id>
                        <goals>
                            <goal>regex-property</goal>
                        </goals>
                        <configuration>
                            <name>errorprone.exempt-pattern</name>
                            <value>.*/(${errorprone.exempt})[.]java</value>
                            <regex>\s+</regex>
                            <replacement>|</replacement>
                            <failIfNoMatch>false</failIfNoMatch>
                        </configuration>
                    </execution>
                    <execution>
                        <id>nullaway-exemptions</id>
                        <goals>
                            <goal>regex-property</goal>
                        </goals>
                        <configuration>
                            <name>nullaway.exempt-pattern</name>
                            <value>io.holdfast.[a-z]+.(${nullaway.exempt})</value>
                            <regex>\s+</regex>
                            <replacement>|</replacement>
                            <failIfNoMatch>false</failIfNoMatch>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- Error Prone checks all code, and NullAway checks main code. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <!-- The compiler runs in Maven's JVM, whose internals .mvn/jvm.config opens. -->
                    <compilerArgs>
                        <arg>-Xlint:all,-processing,-classfile,-try</arg>
                        <arg>-Werror</arg>
                        <arg>-XDcompilePolicy=simple</arg>
                        <arg>--should-stop=ifError=FLOW</arg>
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
                    </annotationProcessorPaths>
                </configuration>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration>
                            <compilerArgs combine.children="append">
                                <!-- This option matches whole class names. UnannotatedClasses matches prefixes. -->
                                <arg>${errorprone.plugin} ${nullaway.checks} -XepOpt:NullAway:UnannotatedSubPackages=${nullaway.exempt-pattern}</arg>
                            </compilerArgs>
                        </configuration>
                    </execution>
                    <execution>
                        <id>default-testCompile</id>
                        <configuration>
                            <compilerArgs combine.children="append">
                                <arg>${errorprone.plugin} -Xep:NullAway:OFF</arg>
                            </compilerArgs>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Builds only the jars, as ./holdfast does. -->
        <profile>
            <id>quick</id>
            <properties>
                <maven.test.skip>true</maven.test.skip>
                <maven.javadoc.skip>true</maven.javadoc.skip>
                <maven.source.skip>true</maven.source.skip>
                <spotless.check.skip>true</spotless.check.skip>
                <errorprone.checks>-XepDisableAllChecks</errorprone.checks>
                <nullaway.checks>-Xep:NullAway:OFF</nullaway.checks>
            </properties>
        </profile>

        <!-- Optional, because the benchmark depends on the clients of other systems. -->
        <profile>
            <id>bench</id>
            <modules>
                <module>../../bench</module>
            </modules>
        </profile>

        <!-- Attaches source and Javadoc jars to the libraries, which are the modules with a directory src/api. -->
        <profile>
            <id>sources-and-javadoc</id>
            <activation>
                <file>
                    <exists>${basedir}/src/api</exists>
                </file>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-source-plugin</artifactId>
                        <version>3.5.0</version>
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
                            <doclint>all,-missing</doclint>
                            <quiet>true</quiet>
                            <notimestamp>true</notimestamp>
                            <!-- The build fetches nothing from the documentation of other libraries. -->
                            <detectJavaApiLink>false</detectJavaApiLink>
                            <detectOfflineLinks>false</detectOfflineLinks>
                            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                        </configuration>
                        <executions>
                            <execution>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>

        <!--
            Fails the build if a library breaks the source or binary compatibility of its public API. Each baseline is the
            module's jar from the latest release, which tools/packages/record copies to src/api/baseline.jar.
        -->
        <profile>
            <id>api-compatibility</id>
            <activation>
                <file>
                    <exists>${basedir}/src/api/baseline.jar</exists>
                </file>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>com.github.siom79.japicmp</groupId>
                        <artifactId>japicmp-maven-plugin</artifactId>
                        <version>${japicmp.version}</version>
                        <configuration>
                            <oldVersion>
                                <file>
                                    <path>${project.basedir}/src/api/baseline.jar</path>
                                </file>
                            </oldVersion>
                            <parameter>
                                <onlyModified>true</onlyModified>
                                <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
                                <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                            </parameter>
                        </configuration>
                        <executions>
                            <execution>
                                <phase>verify</phase>
                                <goals>
                                    <goal>cmp</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
