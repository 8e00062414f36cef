package io.holdfast.cache.web;

import io.holdfast.cache.service.CacheRouter;
import io.holdfast.web.Api;
import io.holdfast.web.history.HistoryView;
import io.holdfast.web.history.SampleHistory;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Returns the history of a cache's statistics. */
@RestController
@RequestMapping(path = Api.V1 + "/caches/{cache}", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Caches")
class CacheHistoryController {

    private final CacheRouter cacheRouter;
    private final SampleHistory history;

    CacheHistoryController(CacheRouter cacheRouter, SampleHistory history) {
        this.cacheRouter = cacheRouter;
        this.history = history;
    }

    @GetMapping("/history")
    @Operation(operationId = "getCacheHistory", summary = "Get the history of a cache", description = """
            Returns up to 360 samples of the cache's size, reads and writes in the whole cluster, by default one \
            every ten seconds. Only the 100 oldest caches are sampled; for others, `series` is empty.""")
    HistoryView history(@PathVariable String cache) {
        return history.of(CacheHistorySource.subject(cacheRouter.existing(cache)));
    }
}
