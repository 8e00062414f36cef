package io.holdfast.raft.group;

import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSubject;

/**
 * Why a node does not vote with the data on its disk.
 *
 * @param cause a clause
 * @param remedy complete sentences
 */
public record Abstention(FindingCode code, String cause, String remedy) {

    public Finding finding(String node) {
        return new Finding(code, FindingSubject.node(node), node + " does not vote, because " + cause + '.', remedy);
    }

    /** The summary and the remedy. */
    public String describe(String node) {
        return finding(node).summary() + ' ' + remedy;
    }
}
