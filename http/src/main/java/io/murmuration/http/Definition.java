package io.murmuration.http;

import io.murmuration.GroupClient;
import org.apache.pekko.actor.ActorSystem;

/** A finished and verified {@link HttpApi}. */
record Definition(ActorSystem system, GroupClient client, Catalog catalog, Access access, HttpSettings settings) {}
