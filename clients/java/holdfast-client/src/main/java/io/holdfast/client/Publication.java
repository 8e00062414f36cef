package io.holdfast.client;

/**
 * The result of publishing one message.
 *
 * @param id the id of the message in each queue that it entered. If it entered none, the id of the message that it
 *     duplicates, or an empty string
 * @param queues the number of queues that it entered
 * @param duplicates the number of queues that already had its deduplication id
 * @param skipped the number of queues that missed it; see {@link QueueSettings.WhenFull#SKIP}
 */
public record Publication(String id, int queues, int duplicates, int skipped) {}
