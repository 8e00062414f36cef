<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.holdfast</groupId>
        <artifactId>holdfast-clients</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>holdfast-client</artifactId>
    <name>Holdfast client</name>
    <description>Locks, queues and coherent caches of a Holdfast cluster, without any dependency</description>

    <properties>
        <!-- Classes without nullness annotations, which NullAway skips. Do not add to this list. -->
        <nullaway.exempt>
            Acquisition BackgroundLoop Batch BatchedTickets CacheRequests Candidacy Cleanups ClientSession ClusterClient
            Coalescer Content CopyLease CopyTable EntryOptions EntryReads FillLease FillWaits Grant GrantLostException
            Hold Holdfast HoldfastBuilder HoldfastException HoldfastLock HttpConnection HttpTransport Inboxes JsonObject
            JsonReader LockBatches LockHeldException LockObstacle LockOptions LockRequests Message MessageQueue
            OutcomeUnknownException Queues Renewal Reply Request SessionEventFeed Sessions SharedCache SharedReceives
            SharedSettlements ThreadHold ThreadHolds TicketProtocol TimedSocket Watch
        </nullaway.exempt>
        <!-- Files with accepted findings, which Error Prone skips. Do not add to this list. -->
        <errorprone.exempt>
            BackgroundLoop ClientSession CloseTest ClusterTest Coalescer Examples Grant IdleReceivers LeaseTest
            LockCostTest LockLoad LockWaitContract LocksTest OutageTest RingMember
        </errorprone.exempt>
    </properties>

    <dependencies>
        <!-- Nullness annotations. Applications do not need them. -->
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
            <version>${jspecify.version}</version>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive>
                        <manifestEntries>
                            <Automatic-Module-Name>io.holdfast.client</Automatic-Module-Name>
                        </manifestEntries>
                    </archive>
                </configuration>
                <executions>
                    <!-- The simulated node and the launcher of real ones, for the tests of the starter. -->
                    <execution>
                        <id>nodes</id>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
