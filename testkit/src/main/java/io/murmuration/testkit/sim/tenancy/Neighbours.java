package io.murmuration.testkit.sim.tenancy;

/** What the other tenants do while the quiet one follows its script. */
interface Neighbours {
    /** There are no other tenants. */
    Neighbours NONE = new Neighbours() {
        @Override
        public void exhaust() {}

        @Override
        public void press() {}
    };

    /** Returns once they have reached the limit. All nodes must be up. */
    void exhaust();

    /** Starts a few more requests, which compete with the quiet tenant's next one. */
    void press();
}
