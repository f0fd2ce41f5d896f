package io.murmuration.machine.internal;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable AVL tree, ordered by the unsigned bytes of its keys. A change copies one path. Keys are shared, and must
 * not be modified.
 *
 * @param <V> the type of the values
 */
public final class KeyTree<V> {
    private final @Nullable Node<V> root;

    private KeyTree(@Nullable Node<V> root) {
        this.root = root;
    }

    /**
     * A key with its value.
     *
     * @param <V> the type of the value
     */
    public static final class Node<V> {
        private final byte[] key;
        private final @Nullable V value;
        private final long index;
        private final @Nullable Node<V> left;
        private final @Nullable Node<V> right;
        private final int height;

        /**
         * Creates a node for {@link KeyTree#ofSorted}.
         *
         * @param key the key
         * @param value the value, or null
         * @param index the log index of the change
         */
        public Node(byte[] key, @Nullable V value, long index) {
            this(key, value, index, null, null);
        }

        private Node(byte[] key, @Nullable V value, long index, @Nullable Node<V> left, @Nullable Node<V> right) {
            this(key, value, index, left, right, 1 + Math.max(height(left), height(right)));
        }

        private Node(
                byte[] key,
                @Nullable V value,
                long index,
                @Nullable Node<V> left,
                @Nullable Node<V> right,
                int height) {
            this.key = key;
            this.value = value;
            this.index = index;
            this.left = left;
            this.right = right;
            this.height = height;
        }

        /** {@return the key} */
        public byte[] key() {
            return key;
        }

        /** {@return the value, or null if that was stored} */
        public @Nullable V value() {
            return value;
        }

        /** {@return the log index of the change} */
        public long index() {
            return index;
        }

        private Node<V> over(@Nullable Node<V> lower, @Nullable Node<V> higher) {
            return new Node<>(key, value, index, lower, higher);
        }
    }

    /**
     * {@return a tree without keys}
     *
     * @param <V> the type of the values
     */
    public static <V> KeyTree<V> empty() {
        return new KeyTree<>(null);
    }

    /**
     * {@return a tree of these keys and values, built in linear time}
     *
     * @param nodes in strictly ascending order
     * @param <V> the type of the values
     */
    public static <V> KeyTree<V> ofSorted(List<Node<V>> nodes) {
        return new KeyTree<>(built(nodes, 0, nodes.size()));
    }

    private static <V> @Nullable Node<V> built(List<Node<V>> nodes, int from, int until) {
        int middle = (from + until) >>> 1;
        return from == until
                ? null
                : nodes.get(middle).over(built(nodes, from, middle), built(nodes, middle + 1, until));
    }

    /**
     * {@return the node of a key, or null}
     *
     * @param key the key
     */
    public @Nullable Node<V> find(byte[] key) {
        Node<V> node = root;
        while (node != null) {
            int order = Arrays.compareUnsigned(key, node.key);
            if (order == 0) {
                return node;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /**
     * {@return a tree in which a key has this value}
     *
     * @param key the key
     * @param value the value, or null
     * @param index the log index of the change
     */
    public KeyTree<V> with(byte[] key, @Nullable V value, long index) {
        return with(key, value, index, replaced -> {});
    }

    /**
     * {@return a tree in which a key has this value}
     *
     * @param key the key
     * @param value the value, or null
     * @param index the log index of the change
     * @param replaced receives any former node of the key, which saves a second search
     */
    public KeyTree<V> with(byte[] key, @Nullable V value, long index, Consumer<Node<V>> replaced) {
        return new KeyTree<>(added(root, key, value, index, replaced));
    }

    private static <V> Node<V> added(
            @Nullable Node<V> node, byte[] key, @Nullable V value, long index, Consumer<Node<V>> replaced) {
        if (node == null) {
            return new Node<>(key, value, index);
        }
        int order = Arrays.compareUnsigned(key, node.key);
        if (order == 0) {
            replaced.accept(node);
            return new Node<>(node.key, value, index, node.left, node.right, node.height);
        }
        Node<V> before = order < 0 ? node.left : node.right;
        Node<V> after = added(before, key, value, index, replaced);
        Node<V> left = order < 0 ? after : node.left;
        Node<V> right = order < 0 ? node.right : after;
        // Balancing reads the other child, which is rarely in the processor's cache.
        return after.height == height(before)
                ? new Node<>(node.key, node.value, node.index, left, right, node.height)
                : balanced(node, left, right);
    }

    /**
     * {@return a tree that lacks a key}
     *
     * @param key the key
     */
    public KeyTree<V> without(byte[] key) {
        return new KeyTree<>(removed(root, key));
    }

    private static <V> @Nullable Node<V> removed(@Nullable Node<V> node, byte[] key) {
        if (node == null) {
            return null;
        }
        int order = Arrays.compareUnsigned(key, node.key);
        if (order != 0) {
            return order < 0
                    ? balanced(node, removed(node.left, key), node.right)
                    : balanced(node, node.left, removed(node.right, key));
        }
        Node<V> successor = node.right;
        if (successor == null) {
            return node.left;
        }
        while (successor.left != null) {
            successor = successor.left;
        }
        return balanced(successor, node.left, removed(node.right, successor.key));
    }

    /** Puts a node over two subtrees whose heights differ by at most two. */
    private static <V> Node<V> balanced(Node<V> node, @Nullable Node<V> left, @Nullable Node<V> right) {
        if (left != null && left.height > height(right) + 1) {
            Node<V> inner = left.right;
            return inner == null || height(left.left) >= inner.height
                    ? left.over(left.left, node.over(inner, right))
                    : inner.over(left.over(left.left, inner.left), node.over(inner.right, right));
        }
        if (right != null && right.height > height(left) + 1) {
            Node<V> inner = right.left;
            return inner == null || height(right.right) >= inner.height
                    ? right.over(node.over(left, inner), right.right)
                    : inner.over(node.over(left, inner.left), right.over(inner.right, right.right));
        }
        return node.over(left, right);
    }

    private static int height(@Nullable Node<?> node) {
        return node == null ? 0 : node.height;
    }

    int height() {
        return height(root);
    }

    /**
     * {@return the nodes in ascending order}
     *
     * @param lowest the lowest key to return
     */
    public Iterator<Node<V>> from(byte[] lowest) {
        ArrayDeque<Node<V>> path = new ArrayDeque<>();
        for (Node<V> node = root; node != null; ) {
            if (Arrays.compareUnsigned(node.key, lowest) >= 0) {
                path.push(node);
                node = node.left;
            } else {
                node = node.right;
            }
        }
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !path.isEmpty();
            }

            @Override
            public Node<V> next() {
                Node<V> next = path.pop();
                for (Node<V> node = next.right; node != null; node = node.left) {
                    path.push(node);
                }
                return next;
            }
        };
    }

    /**
     * {@return the nodes of a range}
     *
     * @param from the lowest key to return
     * @param until the first key after the range
     * @param descending whether to begin with the highest key
     */
    public Iterator<Node<V>> between(byte[] from, byte[] until, boolean descending) {
        ArrayDeque<Node<V>> path = new ArrayDeque<>();
        Consumer<@Nullable Node<V>> descend = top -> {
            for (Node<V> node = top; node != null; ) {
                if (Arrays.compareUnsigned(node.key, from) < 0) {
                    node = node.right;
                } else if (Arrays.compareUnsigned(node.key, until) >= 0) {
                    node = node.left;
                } else {
                    path.push(node);
                    node = descending ? node.right : node.left;
                }
            }
        };
        descend.accept(root);
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return !path.isEmpty();
            }

            @Override
            public Node<V> next() {
                Node<V> next = path.pop();
                descend.accept(descending ? next.left : next.right);
                return next;
            }
        };
    }
}
