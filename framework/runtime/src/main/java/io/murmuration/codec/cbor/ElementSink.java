package io.murmuration.codec.cbor;

import java.util.AbstractCollection;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Consumer;

/** A collection that passes each added element on and keeps none, for Jackson's deserializers to add to. */
final class ElementSink<E> extends AbstractCollection<E> {

    private final Consumer<E> consumer;

    ElementSink(Consumer<E> consumer) {
        this.consumer = consumer;
    }

    @Override
    public boolean add(E element) {
        consumer.accept(element);
        return true;
    }

    @Override
    public Iterator<E> iterator() {
        return Collections.emptyIterator();
    }

    @Override
    public int size() {
        return 0;
    }
}
