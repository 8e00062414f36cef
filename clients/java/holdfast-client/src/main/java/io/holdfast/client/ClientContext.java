package io.holdfast.client;

/** The parts of a client that locks, semaphores, elections and groups share. */
record ClientContext(ClusterClient cluster, BackgroundTasks background, Sessions sessions, Cleanups cleanups) {}
