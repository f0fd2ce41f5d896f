// Merges the nodes' events into one timeline. An event that several nodes saw appears once.

import {h} from './dom.js';
import {byName, list, moment} from './format.js';

const ITEMS_MAX = 200;
/** A smaller difference between a node's clock and the browser's may be only the response's delay. */
const SKEW_MILLIS = 3000;

export class Timeline {
  /** Newest first. They outlive a restart of the nodes that reported them. */
  #items = [];
  /** By node, the events of its last view. */
  #seen = new Map();
  #nextId = 0;

  add(nodes) {
    const seen = new Map();
    for (const {name, view, at} of nodes.filter(node => node.view)) {
      const skew = Math.abs(at - view.nowMillis) > SKEW_MILLIS ? at - view.nowMillis : 0;
      seen.set(name, new Set());
      for (const event of view.events) {
        const identity = JSON.stringify(event);
        seen.get(name).add(identity);
        if (!this.#seen.get(name)?.has(identity)) this.#merge(name, event, event.atMillis + skew);
      }
    }
    this.#seen = seen;
    this.#items = this.#items.sort((a, b) => b.at - a.at || b.id - a.id).slice(0, ITEMS_MAX);
  }

  #merge(node, event, at) {
    const elected = event.kind === 'leader' && event.leader != null;
    // A term has one leader, however often a node learns of it. Other events can recur.
    const subject = elected ? `${event.term} ${event.leader}` : `${event.kind} ${event.term} ${event.text}`;
    const same = this.#items
      .filter(item => item.subject === subject && (elected || !item.nodes.has(node)))
      .sort((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at))[0];
    if (same) {
      same.nodes.add(node);
      same.at = Math.min(same.at, at);
    } else {
      const text = elected ? `${event.leader} was elected leader.` : event.text;
      this.#items.push({...event, id: this.#nextId++, subject, elected, text, at, nodes: new Set([node])});
    }
  }

  describe() {
    if (!this.#items.length) return h('p.empty', null, 'No elections or membership changes have been seen.');
    return h('div.scroller', {tabindex: '0', role: 'group', 'aria-label': 'Events, newest first'},
      h('ol.timeline', null, this.#items.map(item => h('li', {
        key: item.id,
        class: (item.elected || item.kind === 'members') && 'major',
        'data-kind': item.kind,
        'data-term': item.term,
      },
      h('time', {datetime: new Date(item.at).toISOString()}, moment(item.at)),
      h('span.term', {class: `term-${item.term % 6}`}, `term ${item.term}`),
      h('span.what', null, item.text, ' ', h('span.seen', null, `Seen by ${list([...item.nodes].sort(byName))}.`))))));
  }
}
