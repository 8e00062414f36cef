package io.holdfast.cli.security;

import static io.holdfast.cli.core.CommandFailure.failed;
import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Target;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, creates and revokes API keys. */
public final class KeyCommands {

    private final Invocation invocation;
    private final Output output;

    public KeyCommands(Invocation invocation) {
        this.invocation = invocation;
        output = invocation.output();
    }

    @Command(name = "keys list", description = "list the API keys with their principals, roles and rules")
    public void list() throws InterruptedException {
        var keys = Target.of("keys").with("limit", 500);
        if (output.isForReading()) {
            invocation
                    .cluster()
                    .printList(
                            keys,
                            "keys",
                            "KEY=key",
                            "PRINCIPAL=principal",
                            "ROLE=role",
                            "AGE:time=ageMillis",
                            "EXPIRES-IN:time=remainingMillis",
                            "RULES=rules.*");
        } else {
            invocation
                    .cluster()
                    .forEach(
                            keys,
                            "keys",
                            key -> output.say(String.join("  ", key.texts("key", "principal", "role", "rules.*"))));
        }
    }

    @Command(name = "keys create", description = "create an API key and print it, once")
    public void create(
            @Parameters(paramLabel = "PRINCIPAL") String principal,
            @Parameters(paramLabel = "ROLE", description = "reader, writer, operator, admin, or metrics for Prometheus")
                    String role,
            @Parameters(
                            paramLabel = "RULE",
                            arity = "0..*",
                            description = "limits a role to a kind and a prefix of names, as in lock:billing. or"
                                    + " reader@*:shared.")
                    @Nullable
                    List<String> givenRules,
            @Option(names = "--ttl", paramLabel = "DURATION", description = "the key's lifetime, such as 90d") @Nullable
                    String ttl)
            throws InterruptedException {
        var rules = givenRules == null ? List.<String>of() : givenRules;
        if (principal.isEmpty() || role.isEmpty() || rules.contains("")) {
            throw misused("keys create: an argument is empty");
        }
        var body = new LinkedHashMap<String, Object>();
        body.put("principal", principal);
        body.put("role", role);
        body.put("rules", rules);
        if (ttl != null) {
            body.put("ttl", ttl);
        }
        var response = invocation.cluster().require(Target.of("keys").request("POST", body), "");
        if (output.printIfJson(response)) {
            return;
        }
        var created = response.json();
        if (created.text("token").isEmpty()) {
            throw failed("the key " + created.text("key")
                    + " was created, but the response containing it was lost: revoke it and create another");
        }
        output.say(created.text("token"));
    }

    @Command(name = "keys revoke", description = "revoke a key by its id")
    public void revoke(@Parameters(paramLabel = "KEY") String id) throws InterruptedException {
        var response = invocation.cluster().require(Target.of("keys", id).request("DELETE"), "");
        if (!output.printIfJson(response)) {
            output.say("The key " + id + (output.isForReading() ? " was revoked." : " is good for nothing."));
        }
    }

    @Command(
            name = "keys mint",
            description = "generate the initial admin key (holdfast.security.admin-key); needs no cluster")
    public void mint() {
        output.say(Secrets.apiKey());
    }
}
