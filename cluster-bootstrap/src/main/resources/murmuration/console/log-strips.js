// The nodes' logs, one above the other on a shared axis.

import {participates} from './comparison.js';
import {h} from './dom.js';
import {age, count, number} from './format.js';
import {logAxis, prefixEnd} from './log-axis.js';

const TERM_COLORS = 6;
/** A view lists at most this many terms. */
const RUNS_MAX = 64;
const PIXELS_PER_DIGIT = 8;
/** The findings that say that a node's own log has stopped moving. */
const STUCK = ['NO_LEADER', 'STALLED', 'NOT_COMMITTED', 'NOT_APPLIED'];

export const termColor = term => `term-${term % TERM_COLORS}`;

/** `pixels` is the approximate width of a strip, which decides how many indexes are labelled. */
export function logStrips(nodes, pixels) {
  const shown = nodes.filter(node => node.view && participates(node.view));
  if (!shown.length) return h('p.empty', null, 'No node reports a log.');
  const views = shown.map(node => node.view);
  const suspects = shown.filter(node => node.stale || node.differences.length
    || node.view.findings.some(finding => STUCK.includes(finding.kind)));
  const position = logAxis(views, suspects.map(node => node.view));
  return [
    h('div.strips', null,
      shown.map(node => h('div.strip-row', {key: node.name, class: node.stale && 'stale'},
        h('div.strip-name', null, h('strong', null, node.name), caption(node)),
        strip(node, position))),
      h('div.strip-row', {key: 'the axis', 'aria-hidden': 'true'},
        h('div.strip-name.axis-name', null, 'index'),
        h('div.axis', null, ticks(views, position, pixels)))),
    legend(),
  ];
}

function caption({stale, ageMillis, conflictFrom, differences, view}) {
  if (stale) return h('span', null, `${age(ageMillis)} old`);
  if (conflictFrom) return h('span.bad', null, 'conflicts');
  if (differences.some(({about}) => about === 'last' || about === 'applied')) return h('span.bad', null, 'lags');
  return h('span', null, view.role);
}

function strip({name, view, conflictFrom}, position) {
  const percent = share => `${(share * 100).toFixed(2)}%`;
  const span = (after, upTo) =>
    `right:${percent(1 - position(upTo))};width:${percent(position(upTo) - position(after))}`;
  const prefix = prefixEnd(view);
  const prefixName = view.terms.length < RUNS_MAX ? 'compacted' : 'older';
  const describe = run => `term ${run.term}: ${number(run.first)} to ${number(run.last)}`;
  const description = [
    `Log of ${name}`,
    prefix > 0 && `${prefixName} up to ${number(prefix)}`,
    ...view.terms.slice(-TERM_COLORS).map(describe),
    view.last > view.commit && count(view.last - view.commit, 'uncommitted entry', 'uncommitted entries'),
  ].filter(Boolean).join('; ');

  return h('div.strip', {role: 'img', 'aria-label': description},
    prefix > 0 && h('div.run.prefix', {style: span(0, prefix), title: `${prefixName} up to ${number(prefix)}`},
      h('span', null, prefixName)),
    view.terms.map(run => h('div.run', {
      key: run.term,
      class: `${termColor(run.term)} digits-${Math.min(4, String(run.term).length)}`,
      style: span(run.first - 1, run.last),
      title: describe(run),
    }, h('span', null, h('span.long', null, 'term '), run.term))),
    view.last > view.commit && h('div.uncommitted', {style: span(view.commit, view.last)}),
    conflictFrom && h('div.conflict', {style: span(conflictFrom - 1, view.last)}),
    h('div.mark.commit', {style: `left:${percent(position(view.commit))}`}),
    h('div.mark.applied', {style: `left:${percent(position(view.applied))}`}));
}

/** Labels the ends of terms and logs, from the newest back, as far as they fit. */
function ticks(views, position, pixels) {
  const ends = views.flatMap(view => [view.last, ...view.terms.map(run => run.first - 1)]);
  let free = Infinity;
  return [...new Set(ends)].sort((a, b) => b - a).map(index => {
    const right = position(index) * pixels;
    const left = right - (number(index).length + 1) * PIXELS_PER_DIGIT;
    if (right > free || left < 0) return null;
    free = left;
    return h('span', {style: `right:${((1 - position(index)) * 100).toFixed(2)}%`}, number(index));
  });
}

function legend() {
  const entry = (kind, label) => h('li', null, h(`span.key.${kind}`, {'aria-hidden': 'true'}), label);
  return h('ul.legend', {'aria-label': 'Legend'},
    entry('commit', 'commit'),
    entry('applied', 'applied'),
    entry('uncommitted', 'not committed'),
    entry('conflict', 'conflicts with the leader'),
    entry('prefix', 'compacted into a snapshot'));
}
