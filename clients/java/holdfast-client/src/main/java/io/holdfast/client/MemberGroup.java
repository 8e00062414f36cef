package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;

/** A named group whose members are listed while their sessions are alive, such as the instances of a service. */
public final class MemberGroup {

    /**
     * A member of a group.
     *
     * @param name the member's name, which is unique within the group
     * @param value the value that the member has published, such as its address
     * @param joined a number that increases with each join and can serve as a fencing token
     */
    public record Member(String name, String value, long joined) {}

    private final ClientContext context;
    private final String name;
    private final String path;

    MemberGroup(ClientContext context, String name) {
        this.context = context;
        this.name = name;
        path = Request.path("groups", name);
    }

    /** Returns the name of the group. */
    public String name() {
        return name;
    }

    /**
     * Joins the group until the returned membership or the client is closed.
     *
     * @param value the value to publish, such as an address; at most 1,024 characters
     * @throws HoldfastException with the code {@code member-taken} if another client has a member with this name
     */
    public Membership join(String member, String value) {
        return new Membership(context, name, member, value);
    }

    /** Returns the current members in the order in which they joined. */
    public List<Member> members() {
        return Wait.uninterruptibly(
                () -> readAll(context.cluster().send(Request.get(path)).json(), Wait.NONE));
    }

    /** Calls the listener with the current members, and again whenever the members or their values change. */
    public Watch watch(Consumer<List<Member>> listener) {
        return Watch.start(context, "group " + name, path, page -> readAll(page, Wait.of(Duration.ZERO)), listener);
    }

    private List<Member> readAll(JsonObject firstPage, Wait wait) throws InterruptedException {
        var members = new LinkedHashMap<String, Member>();
        var page = firstPage;
        while (true) {
            for (var row : page.objects("members")) {
                var member = new Member(row.text("member"), row.text("value"), row.token("joined"));
                members.remove(member.name()); // it may have left and rejoined between two pages
                members.put(member.name(), member);
            }
            if (page.text("cursor").isEmpty()) {
                return List.copyOf(members.values());
            }
            var next = Request.get(path + "?cursor=" + Request.encode(page.text("cursor")));
            page = context.cluster().send(next, wait).json();
        }
    }
}
