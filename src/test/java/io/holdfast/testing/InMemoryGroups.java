package io.holdfast.testing;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Redistribution;
import io.holdfast.core.Stamp;
import java.util.List;
import java.util.stream.Stream;

/** In-memory target groups for a redistribution. Names are assigned to groups by hash code. */
public record InMemoryGroups(Stamp last, List<InMemoryKeyValueStore> stores) implements Redistribution.NewGroups {

    public static InMemoryGroups of(int count, Stamp last) {
        return new InMemoryGroups(
                last, Stream.generate(InMemoryKeyValueStore::new).limit(count).toList());
    }

    @Override
    public int count() {
        return stores.size();
    }

    @Override
    public int groupOf(String name, int part) {
        return Math.floorMod(name.hashCode() + part, stores.size());
    }

    @Override
    public KeyValueStore store(int group) {
        return stores.get(group);
    }
}
