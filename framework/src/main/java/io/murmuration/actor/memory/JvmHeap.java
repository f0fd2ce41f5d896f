package io.murmuration.actor.memory;

import java.lang.ref.WeakReference;

/** The heap of this process. It runs a garbage collection only if the answer would otherwise be no. */
final class JvmHeap implements Heap {

    @Override
    public boolean fits(long bytes, int sparePercent) {
        long usedMax = Runtime.getRuntime().maxMemory() / 100 * (100 - sparePercent) - bytes;
        return used() <= usedMax || fitsWithoutGarbage(usedMax);
    }

    private static synchronized boolean fitsWithoutGarbage(long usedMax) {
        if (used() <= usedMax) {
            return true;
        }
        WeakReference<Object> garbage = new WeakReference<>(new Object());
        System.gc();
        // With -XX:+DisableExplicitGC, the use says nothing.
        return used() <= usedMax || !garbage.refersTo(null);
    }

    private static long used() {
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
