package io.murmuration.sharding.plan;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Evens out a count, of replicas or of leaders, among nodes.
 *
 * <p>A direct move goes to a node whose count is lower by two or more, so it reduces the sum of the squared counts. If
 * there is none, a chain of moves may still connect two such nodes. The first move of the shortest chain keeps that sum
 * and leaves a shorter chain. Balancing therefore ends, and it ends where no chain is left, which is the optimum.
 */
abstract class Balancer {
    private final List<Node> nodes;

    Balancer(List<Node> nodes) {
        this.nodes = nodes;
    }

    abstract int count(Node node);

    /** The lowest count that the node is expected to end with. */
    abstract int shareLow(Node node);

    /** The highest count that the node is expected to end with. */
    abstract int shareHigh(Node node);

    /** Whether the rules allow a move, even if it cannot start now. */
    abstract boolean allows(Node from, Node to);

    /** Starts a move, and returns false if none can start now. */
    abstract boolean move(Node from, Node to);

    abstract boolean withinLimit();

    /** Whether no step that changes the counts is planned or in progress. */
    abstract boolean idle();

    /** Plans as many moves as the limits allow. */
    final void plan() {
        moveDirectly(true);
        if (idle()) {
            moveDirectly(false);
        }
        if (idle() && withinLimit()) {
            Chain chain = shortestChain();
            if (chain != null) {
                move(chain.first, chain.second);
            }
        }
    }

    final boolean isBalanced() {
        return shortestChain() == null;
    }

    /** Returns the lowest and the highest count, for a message. */
    final String range() {
        var counts = nodes.stream().mapToInt(this::count).summaryStatistics();
        return counts.getMin() + " to " + counts.getMax();
    }

    /** With {@code thrifty}, makes only those moves that no later move has to make up for. */
    private void moveDirectly(boolean thrifty) {
        List<Node> sources = new ArrayList<>(nodes);
        List<Node> targets = new ArrayList<>(nodes);
        Comparator<Node> byCount = Comparator.comparingInt(this::count);
        boolean moved = true;
        while (moved && withinLimit()) {
            boolean excess = nodes.stream().anyMatch(node -> count(node) > shareHigh(node));
            boolean deficit = nodes.stream().anyMatch(node -> count(node) < shareLow(node));
            sources.sort(byCount.reversed());
            targets.sort(byCount);
            List<Node> wanting = targets.stream()
                    .filter(node -> !thrifty || count(node) < (deficit ? shareLow(node) : shareHigh(node)))
                    .toList();
            moved = false;
            for (Iterator<Node> remaining = sources.iterator(); !moved && remaining.hasNext(); ) {
                Node from = remaining.next();
                if (!thrifty || count(from) > (excess ? shareHigh(from) : shareLow(from))) {
                    moved = moveToLowest(from, wanting);
                    if (!moved) {
                        remaining.remove();
                    }
                }
            }
        }
    }

    private boolean moveToLowest(Node from, List<Node> ascending) {
        for (Node to : ascending) {
            if (count(to) + 2 > count(from)) {
                break;
            } else if (move(from, to)) {
                return true;
            }
        }
        return false;
    }

    private record Chain(Node first, Node second, Node last, int length) {}

    private @Nullable Chain shortestChain() {
        List<Node> ascending =
                nodes.stream().sorted(Comparator.comparingInt(this::count)).toList();
        Chain shortest = null;
        int searched = Integer.MAX_VALUE;
        for (int i = ascending.size() - 1; i > 0 && (shortest == null || shortest.length > 1); i--) {
            int level = count(ascending.get(i)) - 1;
            if (level < searched && level > count(ascending.get(0))) {
                searched = level;
                Chain chain = shortestChain(ascending, level);
                if (chain != null && (shortest == null || chain.length < shortest.length)) {
                    shortest = chain;
                }
            }
        }
        return shortest;
    }

    /** Searches breadth-first from the nodes just above a level, through those on it, to one below it. */
    private @Nullable Chain shortestChain(List<Node> ascending, int level) {
        List<Node> unvisited = new ArrayList<>();
        Queue<Chain> chains = new ArrayDeque<>();
        for (Node node : ascending) {
            if (count(node) <= level) {
                unvisited.add(node);
            } else if (count(node) == level + 1) {
                chains.add(new Chain(node, node, node, 0));
            }
        }
        for (Chain chain = chains.poll(); chain != null; chain = chains.poll()) {
            for (Iterator<Node> candidates = unvisited.iterator(); candidates.hasNext(); ) {
                Node next = candidates.next();
                if (allows(chain.last, next)) {
                    Chain longer =
                            new Chain(chain.first, chain.length == 0 ? next : chain.second, next, chain.length + 1);
                    if (count(next) < level) {
                        return longer;
                    }
                    candidates.remove();
                    chains.add(longer);
                }
            }
        }
        return null;
    }
}
