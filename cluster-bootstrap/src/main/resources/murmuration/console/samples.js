// Keeps the last known view of each node, and when it was taken on this browser's clock.

import {byName} from './format.js';

/** A stalled replica's view may be 4 s old when it arrives, and the next poll may take 2 s more. */
const FRESH_MILLIS = 7000;

export class Samples {
  #nodes = [];
  /** The node that serves the page, and when it last answered. */
  server = null;
  loadedAt = null;
  /** The error of the last poll, or null. */
  failure = null;
  /** The first response may lack views only because the server was still connecting to their nodes. */
  incomplete = true;

  accept(response, now) {
    this.#nodes = response.views.map(({node, view, ageMillis, error}) => {
      // A server that has restarted has forgotten the views that it collected, but this page has not.
      const known = this.#nodes.find(each => each.name === node);
      return {name: node, error, view: view ?? known?.view ?? null, at: view ? now - ageMillis : known?.at};
    }).sort((a, b) => byName(a.name, b.name));
    this.incomplete = !this.loadedAt && response.views.some(each => each.error);
    this.server = response.node;
    this.loadedAt = now;
    this.failure = null;
  }

  /** Returns `{name, view, at, error, ageMillis, stale}` for each node. `view` is null if there never was one. */
  nodes(now) {
    return this.#nodes.map(node => ({
      ...node,
      ageMillis: node.view && now - node.at,
      stale: Boolean(this.failure || node.error || !node.view || now - node.at > FRESH_MILLIS),
    }));
  }
}
