package io.holdfast.cli.core;

import io.holdfast.client.ApiRequest;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Sends the requests of a command through the Java client, which retries them, and turns problems into failures. */
public final class Cluster {

    private final Holdfast client;
    private final Invocation invocation;

    public Cluster(Holdfast client, Invocation invocation) {
        this.client = client;
        this.invocation = invocation;
    }

    /** Returns the client. A {@link HoldfastException} that a command does not catch is reported as a {@link Problem}. */
    public Holdfast client() {
        return client;
    }

    /**
     * Returns a node's definite response, whatever its status.
     *
     * @throws HoldfastException if there is none in time
     */
    public Response send(ApiRequest request) throws InterruptedException {
        return new Response(client.request(request));
    }

    /**
     * Returns a successful response, or ends the command.
     *
     * @param consequence what a failure means, such as "nothing was sent"; may be empty
     */
    public Response require(ApiRequest request, String consequence) throws InterruptedException {
        try {
            return require(send(request), consequence);
        } catch (HoldfastException e) {
            throw Problem.of(e).report(invocation, consequence);
        }
    }

    /** Returns the response if it is successful, or ends the command. */
    public Response require(Response response, String consequence) {
        if (!response.isSuccess()) {
            throw Problem.of(response).report(invocation, consequence);
        }
        return response;
    }

    public Response get(Target target) throws InterruptedException {
        return require(target.request("GET"), "");
    }

    /** Passes on each item of all pages of a list. With {@code -o json}, prints the pages instead. */
    public void forEach(Target target, String list, Consumer<Document> action) throws InterruptedException {
        var output = invocation.output();
        var cursor = "";
        do {
            var page = get(target.with("cursor", cursor));
            var json = page.json();
            if (!output.printIfJson(page)) {
                json.list(list).forEach(action);
            }
            if (Stream.of("missingNodes.0", "unavailable.0", "unavailableGroups.0")
                    .anyMatch(json::has)) {
                output.warn("the list may be incomplete, because a node or shard did not respond");
            }
            cursor = json.exact("cursor");
        } while (!cursor.isEmpty());
    }

    /** Prints all pages of a list as a {@link Table} with these columns, or nothing if a request fails. */
    public void printList(Target target, String list, String... columns) throws InterruptedException {
        var table = new Table(columns);
        forEach(target, list, table::add);
        if (!invocation.output().isJson()) {
            table.print(invocation.output());
        }
    }
}
