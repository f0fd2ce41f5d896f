// Merges the nodes' events into one timeline. An event that several nodes saw appears once.

import {h} from './dom.js';
import {byName, list, moment} from './format.js';
import {termColor} from './log-strips.js';

const ITEMS_MAX = 200;
/** A smaller difference between a node's clock and the browser's may be only the response's delay. */
const SKEW_MILLIS = 3000;

export class Timeline {
  /** Newest first. They outlive a restart of the nodes that reported them. */
  #items = [];
  /** By node, the events of its last view. */
  #seen = new Map();
  /** By node, the item of the last configuration that it reported. */
  #configurations = new Map();
  #nextId = 0;

  add(nodes) {
    const seen = new Map();
    const news = [];
    for (const {name, view, at} of nodes.filter(node => node.view)) {
      const skew = Math.abs(at - view.nowMillis) > SKEW_MILLIS ? at - view.nowMillis : 0;
      seen.set(name, new Set(view.events.map(event => JSON.stringify(event))));
      news.push(...view.events
        // Its own report of the new leader follows at once.
        .filter(event => event.became !== 'leader')
        .filter(event => !this.#seen.get(name)?.has(JSON.stringify(event)))
        .map(event => ({...event, node: name, at: event.atMillis + skew})));
    }
    news.sort((a, b) => a.at - b.at).forEach(event => this.#merge(event));
    this.#seen = seen;
    this.#configurations = new Map([...this.#configurations].filter(([name]) => seen.has(name)));
    this.#items = this.#items.sort((a, b) => b.at - a.at || b.id - a.id).slice(0, ITEMS_MAX);
  }

  #merge(event) {
    let item = this.#itemOf(event);
    if (!item) {
      item = {...event, id: this.#nextId++, nodes: new Set()};
      this.#items.push(item);
    }
    item.nodes.add(event.node);
    item.at = Math.min(item.at, event.at);
    if (event.kind === 'members') this.#configurations.set(event.node, item);
  }

  #itemOf(event) {
    const alike = this.#items.filter(item => item.text === event.text).sort((a, b) => a.at - b.at);
    // A term has one leader, however late or often a node learns of it.
    if (isElection(event)) return alike[0];
    if (event.kind !== 'members') {
      return alike.find(item => !item.nodes.has(event.node) && Math.abs(item.at - event.at) < SKEW_MILLIS);
    }
    // A configuration can return. Each node passes through them in order, starting in term 0 with the one it had.
    const previous = event.term > 0 && this.#configurations.get(event.node);
    if (previous) return alike.find(item => item.at >= previous.at);
    return alike.findLast(item => item.at <= event.at) ?? alike[0];
  }

  describe() {
    if (!this.#items.length) return h('p.empty', null, 'No elections or membership changes have been seen.');
    return h('div.scroller', {tabindex: '0', role: 'group', 'aria-label': 'Events, newest first'},
      h('ol.timeline', null, this.#items.map(row)));
  }
}

const isElection = event => event.kind === 'leader' && event.leader != null;

function row(item) {
  const nodes = list([...item.nodes].sort(byName));
  const ofGroup = isElection(item) || item.kind === 'members';
  return h('li', {key: item.id, 'data-kind': item.kind, 'data-term': item.term},
    h('time', {datetime: new Date(item.at).toISOString()}, moment(item.at)),
    h('span.term', {class: item.term > 0 && termColor(item.term)}, item.term > 0 ? `term ${item.term}` : 'at start'),
    h('span.what', null, ofGroup
      ? [h('strong', null, item.text), ' ', h('span.seen', null, `Seen by ${nodes}.`)]
      : `${nodes}: ${item.text}`));
}
