// Which node holds which shard: a row for each shard and a column for each node, one page at a time.

import {h} from './dom.js';
import {count, list, number} from './format.js';
import {moveFocus} from './keys.js';
import {icon} from './notices.js';

/** A page has about this many cells, however many nodes there are. */
const CELLS_MAX = 2000;
const ROWS_MAX = 50;
const MARKS = {
  leader: ['★', 'Leader'],
  follower: ['●', 'Follower'],
  arriving: ['+', 'Arriving'],
  leaving: ['−', 'Leaving'],
};
const CHOICES = {All: () => true, Moving: shard => shard.move, Degraded: shard => shard.problem};

export class ShardMap {
  #redraw;
  #filter = '';
  #choice = 'All';
  #page = 0;

  constructor(redraw) {
    this.#redraw = redraw;
  }

  describe(placement) {
    const shards = assess(placement);
    const terms = this.#filter.toLowerCase().split(/\s+/).filter(Boolean);
    const matching = shards.filter(CHOICES[this.#choice]).filter(shard => terms.every(term => matches(shard, term)));
    const rows = Math.min(ROWS_MAX, Math.ceil(CELLS_MAX / Math.max(1, placement.nodes.length)));
    const last = Math.max(0, Math.ceil(matching.length / rows) - 1);
    const page = Math.min(this.#page, last);
    const shown = matching.slice(page * rows, (page + 1) * rows);
    // Not disabled, because a disabled button would lose the focus.
    const turn = (label, to) => h('button', {
      key: label,
      type: 'button',
      'aria-disabled': String(to < 0 || to > last),
      onclick: () => this.#set(() => {}, Math.max(0, Math.min(last, to))),
    }, label);
    return h('div.shard-map', {onkeydown: moveFocus},
      this.#controls(shards),
      h('div.pager', null,
        last > 0 && [turn('Previous', page - 1), turn('Next', page + 1)],
        shown.length > 0 && h('p.note', null, `${number(page * rows + 1)} to ${number(page * rows + shown.length)} of ${
          count(matching.length, matching.length < shards.length ? 'matching shard' : 'shard')}`),
        h('ul.legend', {'aria-hidden': 'true'}, Object.entries(MARKS).map(([kind, [sign, label]]) =>
          h('li', null, h('span.mark', {class: kind}, sign), label)))),
      shown.length ? table(shown, placement.nodes) : h('p.empty', null, 'No shard matches.'));
  }

  #set(change, page = 0) {
    change();
    this.#page = page;
    this.#redraw();
  }

  #controls(shards) {
    return h('div.controls', null,
      h('input', {
        type: 'search',
        id: 'shard-filter',
        'aria-label': 'Filter shards',
        placeholder: 'Filter by shard number or node',
        autocomplete: 'off',
        spellcheck: 'false',
        value: this.#filter,
        oninput: event => this.#set(() => this.#filter = event.target.value),
      }),
      h('div.choices', {role: 'group', 'aria-label': 'Filter by state'},
        Object.entries(CHOICES).map(([label, test]) => h('button', {
          key: label,
          type: 'button',
          'aria-pressed': String(this.#choice === label),
          onclick: () => this.#set(() => this.#choice = label),
        }, `${label} `, h('strong', null, number(shards.filter(test).length))))));
  }
}

/** Adds each shard's `move` and `problem`, if it has them. */
function assess({shards, nodes, moves, replicationFactor}) {
  const down = new Set(nodes.filter(({state}) => state === 'UNREACHABLE' || state === 'DEAD').map(node => node.name));
  const moveOf = new Map(moves.map(move => [move.group, move]));
  return shards.map(shard => {
    const lost = shard.voters.filter(voter => down.has(voter));
    const problem = [
      !shard.leader && 'No leader',
      shard.voters.length < replicationFactor && `${shard.voters.length} of ${count(replicationFactor, 'replica')}`,
      lost.length > 0 && `${list(lost)} ${lost.length === 1 ? 'is' : 'are'} down`,
    ].filter(Boolean).join('; ');
    return {...shard, move: moveOf.get(shard.group), problem};
  });
}

/** Whole words only, because "1" is part of most shards and "n1" of many nodes. */
function matches({number, group, voters, move}, term) {
  return [String(number), group, ...voters, move?.to].some(word => word?.toLowerCase() === term);
}

function table(shards, nodes) {
  return h('div.map-scroller', {tabindex: 0, role: 'region', 'aria-label': 'Shards by node'},
    h('table.map', null,
      h('thead', null, h('tr', null,
        h('th', {scope: 'col'}, 'Shard'),
        nodes.map(({name, zone}) => h('th.host', {key: name, scope: 'col'}, name, zone && h('p.note', null, zone))),
        h('th.remark', {scope: 'col'}, 'State'))),
      h('tbody', null, shards.map(shard => h('tr', {key: shard.group, 'data-group': shard.group},
        h('th', {scope: 'row'}, h('a', {
          href: `#/groups/${encodeURIComponent(shard.group)}`,
          'aria-label': shard.group,
          title: shard.group,
        }, String(shard.number))),
        nodes.map(({name}) => h('td', {key: name}, marks(shard, name).map(kind =>
          h('span.mark', {class: kind, role: 'img', 'aria-label': MARKS[kind][1]}, MARKS[kind][0])))),
        h('td.remark', null,
          shard.problem ? h('span.state.bad', null, icon('bad'), shard.problem) : shard.move && 'Moving'))))));
}

function marks({leader, voters, move}, node) {
  const replicaMove = move?.kind === 'LEADER' ? null : move;
  return [
    node === leader ? 'leader' : voters.includes(node) && 'follower',
    node === replicaMove?.to ? 'arriving' : node === replicaMove?.from && 'leaving',
  ].filter(Boolean);
}
