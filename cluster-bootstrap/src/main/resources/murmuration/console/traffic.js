// Derives throughput and latency from the nodes' cumulative counters. What was not observed is null, never zero.

import {participates} from './comparison.js';

export const WINDOW_MILLIS = 300_000;
/** Polls that are further apart, as in a hidden tab, leave a gap. */
const GAP_MILLIS = 6000;

export class Traffic {
  /** `{at, commits, completed, failed, p50, p99}`, oldest first. Rates are per second, latencies in milliseconds. */
  points = [];
  /** The views of the previous poll, by node. */
  #views = new Map();
  /** The node with the highest commit index so far. */
  #front = null;

  /** Adds the point of one poll, whether or not it succeeded. */
  add({nodes, reference}, now) {
    const previous = this.points.at(-1);
    if (previous && now <= previous.at) this.points = []; // The browser's clock was set back.
    if (previous && (now <= previous.at || now - previous.at > GAP_MILLIS)) {
      this.points.push({at: now - 1});
      this.#views.clear();
      this.#front = null;
    }
    const current = nodes.filter(node => !node.stale);
    const measured = current.filter(node => participates(node.view))
      .map(node => interval(this.#views.get(node.name), node.view));
    // A sum without one of the nodes would look like a drop in the load.
    const intervals = measured.includes(null) ? [] : measured;
    const total = key => intervals.length ? intervals.reduce((sum, each) => sum + each[key], 0) : null;
    const buckets = intervals.flatMap(each => each.buckets).sort((a, b) => a.after - b.after);
    this.points.push({
      at: now,
      commits: this.#commitRate(current, reference, nodes.length),
      completed: total('completed'),
      failed: total('failed'),
      p50: percentile(buckets, 0.5),
      p99: percentile(buckets, 0.99),
    });
    this.points = this.points.filter(point => point.at >= now - WINDOW_MILLIS);
    this.#views = new Map(current.map(node => [node.name, node.view]));
  }

  /** Only a new highest index counts: a node that restarts or catches up commits nothing new. */
  #commitRate(current, reference, nodeCount) {
    const before = this.#front;
    // Without a leader in sight, nothing is committed only if no majority is out of sight.
    const unknown = reference
      ? before && before.view.groupId !== reference.view.groupId
      : current.length <= nodeCount / 2;
    if (unknown) {
      this.#front = null;
      return null;
    }
    if (!reference) {
      if (before) this.#front = {...before, name: null, at: Math.max(...current.map(node => node.at))};
      return 0;
    }
    const commit = Math.max(reference.view.commit, before?.view.commit ?? 0);
    this.#front = {...reference, view: {...reference.view, commit}};
    if (!before) return null;
    const millis = before.name === reference.name
      ? reference.view.nowMillis - before.view.nowMillis
      : reference.at - before.at;
    return millis > 0 ? (commit - before.view.commit) * 1000 / millis : null;
  }
}

/** What happened on one node between two of its views, or null if a restart has reset its counters. */
function interval(before, after) {
  if (!before?.requests || !after.requests) return null;
  const seconds = (after.nowMillis - before.nowMillis) / 1000;
  const completed = after.requests.completed - before.requests.completed;
  const failed = after.requests.failed - before.requests.failed;
  const bounds = after.requests.latencyBoundsMicros;
  const buckets = after.requests.latencyCounts.map((count, i) => ({
    count: count - (before.requests.latencyCounts[i] ?? 0),
    after: bounds[i - 1] ?? 0,
    upTo: bounds[i] ?? bounds.at(-1), // The last bucket has no upper bound.
  }));
  if (seconds <= 0 || completed < 0 || failed < 0 || buckets.some(bucket => bucket.count < 0)) return null;
  return {completed: completed / seconds, failed: failed / seconds, buckets};
}

/** Interpolates within the bucket that holds the rank, like Prometheus's histogram_quantile. */
function percentile(buckets, share) {
  const merged = new Map();
  for (const bucket of buckets.filter(each => each.count)) {
    const key = `${bucket.after} ${bucket.upTo}`;
    merged.set(key, {...bucket, count: bucket.count + (merged.get(key)?.count ?? 0)});
  }
  let rank = share * buckets.reduce((sum, bucket) => sum + bucket.count, 0);
  for (const {count, after, upTo} of merged.values()) {
    if (rank <= count) return (after + (upTo - after) * rank / count) / 1000;
    rank -= count;
  }
  return null;
}
