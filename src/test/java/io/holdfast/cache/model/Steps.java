package io.holdfast.cache.model;

/** Receives the possible next steps. */
interface Steps {

    /**
     * @param after the next state
     * @param what a short description of the step
     * @param who the number of the acting node, or the term of the acting home
     * @param which the request id or the message; zero if there is none
     */
    void take(State after, String what, int who, long which);
}
