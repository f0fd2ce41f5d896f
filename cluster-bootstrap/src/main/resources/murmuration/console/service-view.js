// A sharded service: its nodes, its moves, and where each shard is.

import {h, render} from './dom.js';
import {byName, count, list, moment, number} from './format.js';
import {banner, explainFailure, icon, panel} from './notices.js';
import {getJson, poll} from './poll.js';
import {ShardMap} from './shard-map.js';

const STATES = {
  UNREACHABLE: ['bad', 'Unreachable'],
  DEAD: ['bad', 'Dead'],
  DRAINING: ['warn', 'Draining'],
  UP: ['ok', 'Up'],
  DRAINED: ['unknown', 'Drained'],
};
const KINDS = {REPLICA: 'Replica', REPAIR: 'Repair', LEADER: 'Leadership'};

/** Keeps its data and its filter while another page is shown. */
export class ServiceView {
  name;
  #element;
  #url;
  #map = new ShardMap(() => this.#draw());
  #placement = null;
  #loadedAt = null;
  #failure = null;

  constructor(element, base, name) {
    this.name = name;
    this.#element = element;
    this.#url = new URL(`services/${encodeURIComponent(name)}`, base);
  }

  /** Polls until `stop()` is called on the result. */
  start() {
    this.#draw();
    return poll({
      load: signal => getJson(this.#url, signal),
      onData: placement => {
        placement.nodes.sort((a, b) => byName(a.zone, b.zone) || byName(a.name, b.name));
        this.#placement = placement;
        this.#loadedAt = Date.now();
        this.#failure = null;
      },
      onFailure: error => this.#failure = error,
      draw: () => this.#draw(),
      intervalMillis: () => this.#placement?.shards.length > 1000 ? 5000 : 2000,
    });
  }

  #draw() {
    const placement = this.#placement;
    render(this.#element, this.#headline(), placement && h('div.service', {class: this.#failure && 'stale'},
      panel('Nodes', placement.placementVoters.length > 0
        && `The placement group is on ${list(placement.placementVoters)}`, nodes(placement)),
      panel('Moves', `Completed: ${count(placement.replicaMoves, 'replica move')}, ${
        count(placement.leaderMoves, 'leadership transfer')}`, moves(placement)),
      panel('Shards', 'As the nodes last reported. Open a shard to see its group.', this.#map.describe(placement))));
  }

  #headline() {
    if (this.#failure) return banner('verdict', 'bad', ...explainFailure(this.#failure, null, this.#loadedAt));
    if (!this.#placement) return banner('verdict', 'unknown', 'Asking the node…');
    const {service, balanced, why, shards, replicationFactor} = this.#placement;
    if (!balanced) return banner('verdict', 'warn', `${service} is not balanced.`, why);
    if (shards[0].voters.length < replicationFactor) {
      return banner('verdict', 'ok', `${service} is balanced.`,
        `It runs on one node, and has no redundancy until ${replicationFactor} nodes have joined.`);
    }
    return banner('verdict', 'ok', `${service} is balanced.`,
      `${count(shards.length, 'shard')}, each with ${count(replicationFactor, 'replica')}.`);
  }
}

function table(kind, label, headings, rows) {
  return h('div.scroller', {tabindex: 0, role: 'region', 'aria-label': label},
    h(`table.listing.${kind}`, null,
      h('thead', null, h('tr', null, headings.map(heading => h('th', {scope: 'col'}, heading)))),
      h('tbody', null, rows)));
}

function nodes(placement) {
  if (!placement.nodes.length) return h('p.empty', null, 'No node has registered yet.');
  const amount = key => {
    const most = Math.max(1, ...placement.nodes.map(node => node[key]));
    return node => h('td', null, h('span.amount', null, number(node[key]),
      h('span.bar', {'aria-hidden': 'true', style: `--share: ${100 * node[key] / most}%`})));
  };
  const [replicas, leaders] = ['replicas', 'leaders'].map(amount);
  const order = Object.keys(STATES);
  const troubledFirst = [...placement.nodes].sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
  return table('hosts', 'Nodes', ['Node', 'Zone', 'State', 'Replicas', 'Leaders'], troubledFirst.map(node => {
    const [tone, state] = STATES[node.state] ?? ['unknown', node.state];
    return h('tr', {key: node.name, 'data-node': node.name},
      h('th', {scope: 'row'}, node.name),
      h('td.zone', null, node.zone || '–'),
      h('td', null, h('span.state', {class: tone}, icon(tone), state)),
      replicas(node),
      leaders(node));
  }));
}

function moves(placement) {
  if (!placement.moves.length) return h('p.empty', null, 'No move is in progress.');
  return table('moves', 'Moves in progress', ['Group', 'Move', 'Started'], placement.moves.map(move =>
    h('tr', {key: move.group},
      h('th', {scope: 'row'}, h('a', {href: `#/groups/${encodeURIComponent(move.group)}`}, move.group)),
      h('td', null,
        KINDS[move.kind] ?? move.kind,
        move.from && ` from ${move.from}`,
        move.to && ` ${move.kind === 'REPAIR' ? 'on' : 'to'} ${move.to}`,
        move.failure && h('p.reason', null, h('strong', null, 'The previous move failed: '), move.failure)),
      h('td', null, moment(Date.parse(move.started))))));
}
