import client.ApiClient;
import client.ApiException;
import client.api.CachesApi;
import client.api.CachesApi.*;
import client.api.LocksApi;
import client.api.LocksApi.*;
import client.api.QueuesApi;
import client.api.QueuesApi.*;
import client.model.*;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;

/** What a user writes with the Java client that openapi-generator makes of the API's document. */
public final class JavaWork {

    public static void main(String[] arguments) throws Exception {
        var api = new ApiClient();
        api.updateBaseUri(arguments[0]);
        api.setHttpClientBuilder(HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL));
        lock(new LocksApi(api), api);
        queue(new QueuesApi(api));
        cache(new CachesApi(api));
        System.out.println("done");
    }

    private static void lock(LocksApi locks, ApiClient api) throws Exception {
        var alice = locks.acquireLock(APIAcquireLockRequest.newBuilder()
                .name("java-client")
                .acquireRequest(new AcquireRequest().owner("alice").ttl("1m").mode(AcquireRequest.ModeEnum.X))
                .build());
        check("alice has the lock", alice.getState(), LockAcquisition.StateEnum.HELD);

        try {
            locks.acquireLock(APIAcquireLockRequest.newBuilder()
                    .name("java-client")
                    .acquireRequest(new AcquireRequest().owner("carol"))
                    .build());
            throw new AssertionError("carol has the lock, too");
        } catch (ApiException refused) {
            var problem = api.getObjectMapper().readValue(refused.getResponseBody(), Problem.class);
            check("carol is refused", problem.getCode(), "lock-held");
            check("carol is told by whom", problem.getHolder(), "alice");
        }

        var bob = locks.acquireLock(APIAcquireLockRequest.newBuilder()
                .name("java-client")
                .poll("0s")
                .acquireRequest(new AcquireRequest().owner("bob").ttl("1m").wait("1m").claim("30s"))
                .build());
        check("bob waits", bob.getState(), LockAcquisition.StateEnum.WAITING);

        release(locks, alice.getSession(), alice.getToken());
        var granted = locks.getTicket(APIGetTicketRequest.newBuilder()
                .ticket(bob.getTicket())
                .waitTime("10s")
                .build());
        check("bob has the lock", granted.getState(), Ticket.StateEnum.HELD);
        release(locks, granted.getSession(), granted.getToken());
    }

    private static void release(LocksApi locks, String session, String token) throws ApiException {
        var released = locks.releaseLock(APIReleaseLockRequest.newBuilder()
                .name("java-client")
                .releaseRequest(new ReleaseRequest().session(session).token(token))
                .build());
        check("the lock is given back", released.getState(), ReleasedLock.StateEnum.RELEASED);
    }

    private static void queue(QueuesApi queues) throws ApiException {
        queues.defineQueue(APIDefineQueueRequest.newBuilder()
                .queue("java-client")
                .defineQueueRequest(new DefineQueueRequest().visibility("1m"))
                .build());
        var sent = queues.sendMessage(APISendMessageRequest.newBuilder()
                .queue("java-client")
                .holdfastGroup("customer-7")
                .body(Map.of("invoice", 4711))
                .build());
        var messages = queues.receiveMessages(APIReceiveMessagesRequest.newBuilder()
                        .queue("java-client")
                        .receiveRequest(new ReceiveRequest().wait("10s"))
                        .build())
                .getMessages();
        check("one message comes", messages.size(), 1);
        check("the one that was sent", messages.getFirst().getId(), sent.getId());
        check("as it was sent", messages.getFirst().getBody(), Map.of("invoice", 4711));
        queues.acknowledgeMessage(APIAcknowledgeMessageRequest.newBuilder()
                .queue("java-client")
                .receipt(messages.getFirst().getReceipt())
                .build());
    }

    private static void cache(CachesApi caches) throws ApiException {
        caches.defineCache(APIDefineCacheRequest.newBuilder()
                .cache("java-client")
                .defineCacheRequest(new DefineCacheRequest().ttl("5m"))
                .build());
        var value = Map.of("name", "Alice", "roles", List.of("admin"));
        caches.putCacheEntry(APIPutCacheEntryRequest.newBuilder()
                .cache("java-client")
                .key("alice")
                .body(value)
                .build());
        var read = caches.getCacheEntry(APIGetCacheEntryRequest.newBuilder()
                .cache("java-client")
                .key("alice")
                .build());
        check("the entry is read as it was written", read, value);
    }

    private static void check(String what, Object found, Object expected) {
        if (!expected.equals(found)) {
            throw new AssertionError(what + ": expected " + expected + ", but it is " + found);
        }
    }
}
