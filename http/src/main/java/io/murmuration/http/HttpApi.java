package io.murmuration.http;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.GroupClient;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

/**
 * Exposes chosen commands and queries of a group or a sharded service as JSON routes, with an OpenAPI document at
 * {@code /openapi.json} and a page to try them at {@code /docs/}. Nothing is exposed unless it is named here.
 *
 * <pre>{@code
 * HttpApi.of(system, jobs)
 *         .command(Submit.class) // POST /submit
 *         .query(Length.class) // GET /length
 *         .commandWhen(Take.class, take -> new Length(), length -> length > 0) // POST /take, which blocks
 *         .bind();
 * }</pre>
 *
 * <p>Each method that names a type throws an {@link IllegalArgumentException} if it is not a record or data class, has
 * a part without a JSON form, or is already named. The functions that are passed here must be thread-safe, and must not
 * block.
 *
 * <p>This is a builder. It cannot be changed once it has been used by {@link #bind()}, {@link #route} or
 * {@link #openApi}, and is thread-safe from then on.
 */
public final class HttpApi {
    private final ClassicActorSystemProvider system;
    private final GroupClient client;
    private final Catalog catalog = new Catalog();
    private Config overrides = ConfigFactory.empty();
    private Access access = Access.OPEN;
    private @Nullable Definition definition;
    private @Nullable Route route;
    private @Nullable Function<Class<?>, Object> validators;

    private HttpApi(ClassicActorSystemProvider system, GroupClient client) {
        this.system = Objects.requireNonNull(system, "system");
        this.client = Objects.requireNonNull(client, "client");
    }

    /**
     * Starts an API that exposes nothing yet.
     *
     * @param system runs the server, and has its settings in {@code murmuration.http}
     * @param client a replica, a remote client or a sharded service
     * @return the builder
     */
    public static HttpApi of(ClassicActorSystemProvider system, GroupClient client) {
        return new HttpApi(system, client);
    }

    /**
     * Exposes a command. {@code AddItem} becomes {@code POST /add-item}, whose body has the record's components.
     *
     * @param type the command's record
     * @return this builder
     */
    public HttpApi command(Class<? extends Command<?>> type) {
        changing().add(Operation.Kind.COMMAND, type, type, Calls.command());
        return this;
    }

    /**
     * Exposes a command that is held back until a condition holds, such as a blocking take from a queue. The command is
     * submitted once, when the condition holds or the wait ends. Another caller may be faster, so its fold must handle
     * both cases. The callers of one node whose queries are equal take turns.
     *
     * @param type the command's record
     * @param query creates the query to wait on, which need not be exposed
     * @param condition tests that query's answer
     * @param <C> the type of the command
     * @param <A> the type of the answer
     * @return this builder
     */
    public <C extends Command<?>, A> HttpApi commandWhen(
            Class<C> type, Function<? super C, ? extends Query<A>> query, Predicate<? super A> condition) {
        WorkerQueues workers = new WorkerQueues(system.classicSystem().dispatcher());
        changing().add(Operation.Kind.COMMAND_WHEN, type, type, Calls.commandWhen(type, query, condition, workers));
        return this;
    }

    /**
     * Exposes a command whose response waits for a condition, such as a fair acquire that joins a line and waits for
     * its turn. The response is the query's answer once that satisfies the condition, or the status 504 if the wait
     * ends first. Each request needs an idempotency key. A repeat with the same key waits again without applying the
     * command again.
     *
     * @param type the command's record
     * @param queryType the class of the query to wait on, which need not be exposed
     * @param query creates that query from the command and its reply
     * @param condition tests the query's answer
     * @param <R> the type of the command's reply
     * @param <C> the type of the command
     * @param <A> the type of the answer
     * @param <Q> the type of the query
     * @return this builder
     */
    public <R, C extends Command<R>, A, Q extends Query<A>> HttpApi commandThenAwait(
            Class<C> type,
            Class<Q> queryType,
            BiFunction<? super C, ? super R, Q> query,
            Predicate<? super A> condition) {
        return commandThenAwait(type, queryType, query, condition, answer -> Optional.empty());
    }

    /**
     * Exposes a command that starts a workflow, like {@link #commandThenAwait(Class, Class, BiFunction, Predicate)},
     * but responds with the answer only if the workflow has succeeded. One that has failed gets the status 409.
     *
     * @param type the command's record
     * @param queryType the class of the query to wait on, which need not be exposed
     * @param query creates that query from the command and its reply
     * @param ended tests whether an answer is final. It must remain so while the idempotency key is retained
     * @param failure returns the reason for the caller if a final answer is a failure, or else nothing
     * @param <R> the type of the command's reply
     * @param <C> the type of the command
     * @param <A> the type of the answer
     * @param <Q> the type of the query
     * @return this builder
     */
    public <R, C extends Command<R>, A, Q extends Query<A>> HttpApi commandThenAwait(
            Class<C> type,
            Class<Q> queryType,
            BiFunction<? super C, ? super R, Q> query,
            Predicate<? super A> ended,
            Function<? super A, Optional<String>> failure) {
        Calls.Call call = Calls.<R, C, A>commandThenAwait(type, query, ended, failure);
        changing().add(Operation.Kind.COMMAND_THEN_AWAIT, type, queryType, call);
        return this;
    }

    /**
     * Exposes a query. {@code StockOf} becomes {@code GET /stock-of}, whose parameters are the record's components, and
     * {@code POST /stock-of}, whose body has them. A caller can also wait for the answer to change, by a long poll or
     * at {@code GET /stock-of/events}.
     *
     * @param type the query's record
     * @return this builder
     */
    public HttpApi query(Class<? extends Query<?>> type) {
        changing().add(Operation.Kind.QUERY, type, type, Calls.query());
        return this;
    }

    /**
     * Exposes a query that is answered when its answer satisfies a condition, or the wait ends.
     *
     * @param type the query's record
     * @param condition tests the answer
     * @param <A> the type of the answer
     * @return this builder
     */
    public <A> HttpApi queryUntil(Class<? extends Query<A>> type, Predicate<? super A> condition) {
        changing().add(Operation.Kind.QUERY_UNTIL, type, type, Calls.queryUntil(type, condition));
        return this;
    }

    /**
     * Exposes the {@link io.murmuration.Feed} as server-sent events at {@code GET /name}. A stream has one shard, or
     * all of a service with up to 64. A caller gets the events of all keys, unless it names one partition, as
     * {@link #scoping} requires. {@link #authorizing} can refuse the whole {@link FeedRequest}.
     *
     * @param name the path: lower-case letters and digits, with hyphens between words
     * @param events the type that the machine has declared with {@code publishing}
     * @return this API
     * @throws IllegalArgumentException if that type has no JSON form
     */
    public HttpApi feed(String name, Class<?> events) {
        changing().addFeed(name, events, false);
        return this;
    }

    /**
     * Exposes the feed like {@link #feed}, and lets callers start from the current state, with all entities and rows.
     *
     * @param name the path
     * @param events the type of the events
     * @return this API
     */
    public HttpApi feedWithState(String name, Class<?> events) {
        changing().addFeed(name, events, true);
        return this;
    }

    /**
     * What the rule of {@link #authorizing} receives for each shard of a stream, at its start and before each page.
     *
     * @param name the name under which the feed is exposed
     * @param shard the shard
     * @param state whether the stream begins with the state
     */
    public record FeedRequest(String name, int shard, boolean state) {}

    /**
     * Gives an exposed type another path, for example to keep the old one after renaming its class.
     *
     * @param type the exposed record
     * @param name the path without its slash: lower-case letters and digits, with hyphens between words
     * @return this builder
     */
    public HttpApi named(Class<?> type, String name) {
        changing().rename(type, name);
        return this;
    }

    /**
     * Serves an exposed type at a method and path, such as {@code POST /v1/accounts/{account}/transfers}. Each variable
     * is a component of the record. The other components are in the body, or are parameters of a GET or DELETE. A
     * query's GET sends events if the caller accepts {@code text/event-stream}.
     *
     * <p>Each call adds a path. The path that is derived from the type's name is no longer served, unless you also call
     * {@link #named}. The API does not start if a request could match two paths.
     *
     * @param type an exposed record, or the type of events of the feed that was exposed last
     * @param methodAndPath POST, PUT, PATCH or DELETE for a command, GET or POST for a query, or GET for a feed; then a
     *     space and the path
     * @return this builder
     * @throws IllegalArgumentException if the type is not exposed, or the method or a segment does not suit it
     */
    public HttpApi at(Class<?> type, String methodAndPath) {
        changing().addPath(type, Objects.requireNonNull(methodAndPath, "methodAndPath"));
        return this;
    }

    /**
     * Adds a check of requests, and of the commands and queries inside them. Unlike a check in the record's
     * constructor, it does not run when the log is replayed, so a later release may tighten it.
     *
     * @param type an exposed record, or an interface of some
     * @param check throws an {@link IllegalArgumentException}, whose message the caller gets with the status 400
     * @param <T> the type that is checked
     * @return this builder
     */
    public <T> HttpApi checking(Class<T> type, Consumer<? super T> check) {
        changing().addCheck(type, check);
        return this;
    }

    /**
     * Lets a container create the validators of constraints, so that they can have dependencies. The Spring Boot
     * starter does this for each {@code HttpApi} bean. Only the first call counts.
     *
     * @param factory returns an instance of a {@code jakarta.validation.ConstraintValidator} class
     * @return this builder
     */
    public HttpApi creatingValidators(Function<Class<?>, Object> factory) {
        changing();
        validators = Objects.requireNonNullElse(validators, factory);
        return this;
    }

    /**
     * Requires {@code Authorization: Bearer TOKEN}, as an alternative to {@code murmuration.http.tokens-file}. If the
     * function cannot verify tokens yet, for example because its keys have not arrived, it throws
     * {@link io.murmuration.NotAppliedException.Overloaded}. The caller then gets the status 503.
     *
     * @param callerOf returns the name of a token's holder, or nothing to refuse it, as an exception does. Idempotency
     *     keys are scoped by this name, so it must be the same on every node and for every token of one caller
     * @return this builder
     */
    public HttpApi bearerTokens(Function<String, Optional<String>> callerOf) {
        changing();
        access = access.withTokens(callerOf);
        return this;
    }

    /**
     * Identifies callers in another way than by bearer tokens, such as by a header from a trusted proxy.
     *
     * @param callerOf returns the caller's name as for {@link #bearerTokens}. It must not read the request's body
     * @return this builder
     */
    public HttpApi authenticating(Function<HttpRequest, Optional<String>> callerOf) {
        return authenticating("Custom", callerOf);
    }

    /**
     * Identifies callers like {@link #authenticating(Function)}, and tells those that are refused which scheme to use.
     * Browsers and many clients send a password only after such a challenge.
     *
     * @param challenge the header {@code WWW-Authenticate} of a 401, such as {@code Basic realm="shop"}
     * @param callerOf returns the caller's name
     * @return this builder
     * @throws IllegalArgumentException if the challenge is not valid in that header
     */
    public HttpApi authenticating(String challenge, Function<HttpRequest, Optional<String>> callerOf) {
        changing();
        access = access.withAuthenticator(callerOf, challenge);
        return this;
    }

    /**
     * Adds a rule that each request must pass, or else gets the status 403. So must each command or query inside it,
     * and the query of {@link #commandThenAwait}. A request is checked again after a wait, and an event stream before
     * each event.
     *
     * @param allowed tests the caller's name, which is empty without authentication, and the command or query
     * @return this builder
     */
    public HttpApi authorizing(BiPredicate<String, Object> allowed) {
        changing();
        access = access.withRule(allowed);
        return this;
    }

    /**
     * Confines each caller to some partitions, such as those of its tenant. A command, query, page or wait gets the
     * status 403 unless it stays in one partition that the rule allows, and a stream of a feed must name such a
     * partition. The API does not start if it has no authentication, or exposes something that cannot be confined.
     *
     * @param allowed tests the caller's name and a partition. If it throws, the request fails and has no effect
     * @return this builder
     */
    public HttpApi scoping(BiPredicate<String, String> allowed) {
        changing();
        access = access.withScope(allowed, client);
        return this;
    }

    /**
     * Stores the caller's name in the log entry of each command, where a fold reads it with {@code Meta#caller}. This
     * needs authentication, and names of at most 256 characters.
     *
     * @return this builder
     */
    public HttpApi recordingCallers() {
        changing();
        access = access.withRecordedCallers();
        return this;
    }

    /**
     * Overrides settings for this API.
     *
     * @param settings keys of {@code murmuration.http} without that prefix, such as {@code port}
     * @return this builder
     */
    public HttpApi configured(Config settings) {
        changing();
        overrides = settings.withFallback(overrides);
        return this;
    }

    /**
     * Listens on {@code murmuration.http.host} and {@code murmuration.http.port}, until the server or the ActorSystem
     * is stopped. Returns once the port is open.
     *
     * @return the server
     * @throws IllegalArgumentException if a setting or one of its files is invalid, an exposed type contains a command
     *     or query that is not exposed, the group has no function for an exposed type, or callers cannot be confined or
     *     recorded
     * @throws IllegalStateException if the port cannot be opened
     */
    public HttpServer bind() {
        return HttpServer.start(definition(), null);
    }

    /**
     * Listens like {@link #bind()}, and passes requests for all other paths to the application's routes. Those get the
     * server's TLS, but none of this API's checks.
     *
     * @param others the application's routes, which may include the {@link #route} of another API
     * @return the server
     */
    public HttpServer bind(Route others) {
        return HttpServer.start(definition(), Objects.requireNonNull(others, "others"));
    }

    /**
     * Returns this API as a route for the application's own server, under any prefix. It rejects other paths. Pekko
     * HTTP does not tell a route that its caller has disconnected, so a wait then lasts until its timeout, unless the
     * server is one from {@link #bind(Route)}.
     *
     * @return the same route for every call
     * @throws IllegalArgumentException as for {@link #bind()}
     */
    public synchronized Route route() {
        if (route == null) {
            route = new Endpoint(definition(), true).asRoute();
        }
        return route;
    }

    /**
     * Returns the OpenAPI 3.1 document, for example to generate a client during a build.
     *
     * @return the JSON that {@code /openapi.json} serves, with the configured host and port as its server
     * @throws IllegalArgumentException if a setting is invalid, or an exposed type contains one that is not exposed
     */
    public String openApi() {
        return OpenApi.of(definition(), BaseUrl.of(definition().settings()));
    }

    private synchronized Catalog changing() {
        if (definition != null) {
            throw new IllegalStateException("This HttpApi is in use. Make all changes before bind, route or openApi.");
        }
        return catalog;
    }

    private synchronized Definition definition() {
        if (definition == null) {
            HttpSettings settings =
                    HttpSettings.from(system.classicSystem().settings().config(), overrides);
            catalog.verify();
            if (settings.validation()) {
                catalog.validate(client.group(), validators);
            }
            Access complete = settings.tokensFile().map(access::withTokensFile).orElse(access);
            definition = new Definition(system.classicSystem(), client, catalog, complete, settings);
        }
        return definition;
    }
}
