package io.holdfast.queue.web;

import io.holdfast.web.json.OpaqueJson;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** A message or CloudEvent that has not been validated yet. Its content is {@link OpaqueJson}, and the rest a tree. */
@JsonDeserialize(using = MessageTree.Deserializer.class)
record MessageTree(JsonNode fields) {

    static final class Deserializer extends ValueDeserializer<MessageTree> {

        private final OpaqueJson content = new OpaqueJson();

        @Override
        public MessageTree deserialize(JsonParser parser, DeserializationContext context) {
            if (!parser.isExpectedStartObjectToken()) {
                return new MessageTree(context.readTree(parser));
            }
            var fields = context.getNodeFactory().objectNode();
            for (var name = parser.nextName(); name != null; name = parser.nextName()) {
                parser.nextToken();
                boolean isContent = name.equals("body") || name.equals("data");
                fields.set(name, isContent ? content.deserialize(parser, context) : context.readTree(parser));
            }
            return new MessageTree(fields);
        }

        @Override
        public MessageTree getNullValue(DeserializationContext context) {
            return new MessageTree(context.getNodeFactory().nullNode());
        }
    }
}
