package io.holdfast.client;

import java.util.HashMap;
import java.util.Map;

/** What to do with a received message. */
record Settlement(Kind kind, String receipt, Map<String, ?> options) {

    /** The kinds, in the order in which a response lists their outcomes. */
    enum Kind {
        ACKNOWLEDGE("acks"),
        FAIL("fails"),
        RELEASE("releases"),
        EXTEND("extends"),
        BURY("dead");

        /** The member of a batch that lists the settlements of this kind. */
        final String list;

        Kind(String list) {
            this.list = list;
        }
    }

    static boolean isSuccess(String outcome) {
        return outcome.equals("done") || outcome.equals("already");
    }

    /** @param receipts the path of the queue's receipts, with a trailing slash */
    Request toRequest(String receipts) {
        var path = receipts + Request.encode(receipt);
        return switch (kind) {
            case ACKNOWLEDGE -> Request.delete(path);
            case FAIL -> Request.post(path + "/fail", options);
            case RELEASE -> Request.post(path + "/release", options);
            case EXTEND -> Request.patch(path, options);
            case BURY -> Request.post(path + "/dead", options);
        };
    }

    Object toBatchItem() {
        if (kind == Kind.ACKNOWLEDGE) {
            return receipt;
        }
        var item = new HashMap<String, Object>(options);
        item.put("receipt", receipt);
        return item;
    }
}
