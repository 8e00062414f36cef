package io.holdfast.sample;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Component;

/** Looks up customers through a cache that all instances share. */
@Component
class Customers {

    record Customer(long id, String name) {}

    /** Simulates a database. */
    private final Map<Long, String> database = new ConcurrentHashMap<>(Map.of(1L, "Ann", 2L, "Bob", 3L, "Cem"));

    Set<Long> ids() {
        return database.keySet();
    }

    @Cacheable(cacheNames = "customers", sync = true)
    public Customer find(long id) {
        return new Customer(id, database.get(id));
    }

    @CacheEvict(cacheNames = "customers", key = "#id")
    public void rename(long id, String name) {
        database.put(id, name);
    }
}
