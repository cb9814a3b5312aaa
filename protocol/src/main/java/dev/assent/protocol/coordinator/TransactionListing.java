package dev.assent.protocol.coordinator;

import java.util.List;

/**
 * The transactions of one shard that match a filter.
 *
 * @param open the transactions in the leader's memory, oldest first
 * @param unsettled the completed transactions with a branch that an operator must settle, oldest first
 * @param recent the completed transactions in this node's history, newest first; also on a follower
 */
public record TransactionListing(Page open, Page unsettled, Page recent) {
    /** The first matches, and the number of further matches. */
    public record Page(List<TransactionView> views, int leftOff) {
        static final Page EMPTY = new Page(List.of(), 0);
    }

    /**
     * The part of the matches to return, for each of the three lists.
     *
     * @param includesRecent whether to search the history
     */
    public record Window(int skip, int limit, boolean includesRecent) {}
}
