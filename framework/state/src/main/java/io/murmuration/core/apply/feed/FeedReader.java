package io.murmuration.core.apply.feed;

/** Answers the queries of a replica's feed, on its Machine's thread. */
@FunctionalInterface
public interface FeedReader {
    Object answer(FeedQuery<?> query);
}
