package io.holdfast.client;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.File;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PublicOperationsTest {

    /** The classes without access to a cluster, other than records, enums, interfaces and exceptions. */
    private static final Set<Class<?>> LOCAL_CLASSES = Set.of(
            ApiRequest.class,
            ApiResponse.class,
            CacheSettings.class,
            EntryOptions.class,
            HoldfastBuilder.class,
            Json.class,
            LockOptions.class,
            Message.class,
            QueueQuery.class,
            QueueSettings.class,
            ScheduleSettings.class);

    /** The methods that send no request. */
    private static final Map<Class<?>, String> LOCAL_METHODS = Map.ofEntries(
            entry(Candidacy.class, "isLeader"),
            entry(Election.class, "name"),
            entry(Grant.class, "isHeld|onLost"),
            entry(Hold.class, "guard|locks|mode|session|token"),
            entry(
                    Holdfast.class,
                    "builder|cache|connect|election|group|locks|queue|requester|requestLimit|semaphore|statistics|topic"),
            entry(HoldfastLock.class, "guard|isHeld|name|newCondition|obstacle|onLost|token"),
            entry(Leadership.class, "term"),
            entry(Locks.class, "lock|readLock|readWriteLock"),
            entry(MemberGroup.class, "name"),
            entry(Membership.class, "isActive"),
            entry(MessageQueue.class, "asConsumer|guardedBy|name|prefetch|withVisibility"),
            entry(Object.class, ".*"),
            entry(Permits.class, "count|token"),
            entry(
                    ReceivedMessage.class,
                    "attempt|attributes|body|fence|group|id|isLost|isSettled|receipt|subject|visibility"),
            entry(SharedCache.class, "name"),
            entry(SharedSemaphore.class, "name"),
            entry(TemporaryQueue.class, "name|onGap|prefetch"),
            entry(Topic.class, "guardedBy|mandatory|name|optional"),
            entry(Watch.class, "close"));

    @Test
    void everyPublicMethodIsLocalOrTestedBehindIntermediaries() throws Exception {
        var operations = new TreeSet<String>();
        var directory = new File(Holdfast.class.getResource("Holdfast.class").toURI()).getParentFile();
        for (var file : directory.list()) {
            var type = Class.forName("io.holdfast.client." + file.replace(".class", ""));
            if (maySendRequests(type)) {
                Stream.of(type.getMethods())
                        .filter(method -> !method.getName()
                                .matches("toString|" + LOCAL_METHODS.getOrDefault(method.getDeclaringClass(), "")))
                        .forEach(method -> operations.add(signature(type, method)));
            }
        }
        assertIterableEquals(
                operations,
                new PublicOperations().tests.keySet(),
                "add a test to PublicOperations, or list the method as local");
    }

    private static boolean maySendRequests(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && !Modifier.isAbstract(type.getModifiers())
                && !type.isRecord()
                && !type.isEnum()
                && !Throwable.class.isAssignableFrom(type)
                && !LOCAL_CLASSES.contains(type);
    }

    private static String signature(Class<?> type, Method method) {
        return Stream.of(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", type.getSimpleName() + "." + method.getName() + "(", ")"));
    }
}
