// The groups of the node that serves the page, unhealthy first.

import {h, render} from './dom.js';
import {byName, count, number, words} from './format.js';
import {moveFocus} from './keys.js';
import {banner, explainFailure, icon} from './notices.js';
import {getJson, poll} from './poll.js';

const ROWS_AT_FIRST = 100;
const TONES = {bad: 'Unhealthy', warn: 'Needs attention', ok: 'Healthy'};

/** Keeps its data and its filter while another page is shown. */
export class Overview {
  #element;
  #base;
  #report = null;
  #failure = null;
  #filter = '';
  #tone = null;
  #rowsMax = ROWS_AT_FIRST;

  constructor(element, base) {
    this.#element = element;
    this.#base = base;
  }

  /** Polls until `stop()` is called on the result. */
  start() {
    this.#draw();
    return poll({
      load: signal => Promise.all(['groups', 'explain'].map(path => getJson(new URL(path, this.#base), signal))),
      onData: ([statuses, explanations]) => {
        const groups = rank(statuses.groups, explanations.groups);
        this.#report = {...statuses, groups, finding: explanations.findings?.[0], at: Date.now()};
        this.#failure = null;
      },
      onFailure: error => this.#failure = error,
      draw: () => this.#draw(),
      // Each poll asks every replica twice, so a node with many groups is asked less often.
      intervalMillis: () => !this.#failure && this.#report?.groups.length > 100 ? 5000 : 2000,
    });
  }

  #draw() {
    const groups = this.#report?.groups ?? [];
    const terms = this.#filter.toLowerCase().split(/\s+/);
    const matching = groups.filter(group =>
      (!this.#tone || group.tone === this.#tone) && terms.every(term => group.searched.includes(term)));
    render(this.#element,
      this.#headline(),
      this.#report?.finding && banner('doubt', 'warn', 'This node needs attention.', this.#report.finding.sentence),
      this.#report?.services?.length > 0 && serviceLinks(this.#report.services),
      groups.length > 0 && h('section.panel.overview', {class: this.#failure && 'stale', onkeydown: moveFocus},
        this.#controls(groups),
        matching.length ? table(matching.slice(0, this.#rowsMax)) : h('p.empty', null, 'No group matches.'),
        h('footer', null,
          h('p.note', null, `Showing ${number(Math.min(matching.length, this.#rowsMax))} of ${
            count(matching.length, matching.length < groups.length ? 'matching group' : 'group')}.`),
          matching.length > this.#rowsMax
            && h('button', {type: 'button', onclick: () => this.#showAll()}, 'Show all'))));
  }

  #showAll() {
    const firstNew = this.#rowsMax;
    this.#rowsMax = Infinity;
    this.#draw();
    this.#element.querySelectorAll('tbody a')[firstNew].focus();
  }

  #headline() {
    const report = this.#report;
    if (this.#failure) return banner('verdict', 'bad', ...explainFailure(this.#failure, report?.node, report?.at));
    if (!report) return banner('verdict', 'unknown', 'Asking the node…');
    const {node, why, groups, services} = report;
    if (why) return banner('verdict', 'bad', `${node} is not ready.`, why);
    if (!groups.length && services?.length) {
      return banner('verdict', 'ok', `${node} is ready, and has no replicas.`, 'It passes requests to other nodes.');
    }
    if (!groups.length) {
      return banner('verdict', 'unknown', `${node} runs no groups.`, 'They appear when the application starts them.');
    }
    const tone = groups[0].tone;
    const n = groups.filter(group => group.tone === tone).length;
    const state = {bad: ['is unhealthy', 'are unhealthy'], warn: ['needs attention', 'need attention'],
      ok: ['is healthy', 'are healthy']}[tone][n === 1 ? 0 : 1];
    return banner('verdict', tone, `${number(n)} of ${count(groups.length, 'group')} on ${node} ${state}.`,
      `This is ${node}'s own view. Open a group to see what each node knows.`);
  }

  #controls(groups) {
    const choice = (tone, label) => h('button', {
      key: label,
      type: 'button',
      'aria-pressed': String(this.#tone === tone),
      onclick: () => {
        this.#tone = tone;
        this.#draw();
      },
    }, tone && icon(tone), `${label} `, h('strong', null, number(groups.filter(g => !tone || g.tone === tone).length)));
    return h('div.controls', null,
      h('input', {
        type: 'search',
        id: 'filter',
        'aria-label': 'Filter groups',
        placeholder: 'Filter by name, role or reason',
        autocomplete: 'off',
        spellcheck: 'false',
        value: this.#filter,
        oninput: event => {
          this.#filter = event.target.value;
          this.#rowsMax = ROWS_AT_FIRST;
          this.#draw();
        },
      }),
      h('div.choices', {role: 'group', 'aria-label': 'Filter by health'},
        choice(null, 'All'), Object.entries(TONES).map(([tone, label]) => choice(tone, label))));
  }
}

function serviceLinks(services) {
  return h('section.panel.services', null,
    h('h2', null, 'Sharded services'),
    h('ul', null, services.map(name => h('li', {key: name, 'data-service': name},
      h('a', {href: `#/services/${encodeURIComponent(name)}`}, name)))));
}

function rank(statuses, explanations) {
  const explained = new Map(explanations.map(each => [each.group, each]));
  const order = Object.keys(TONES);
  return statuses.map(status => {
    const {healthy = true, findings = []} = explained.get(status.group) ?? {};
    const tone = !status.healthy || !healthy ? 'bad' : findings.length ? 'warn' : 'ok';
    const own = status.why ?? (status.leader ? '' : 'No leader is known.');
    const reason = findings[0]?.sentence ?? (status.moving && status.healthy ? 'The replica is moving.' : own);
    const kinds = [...new Set(findings.map(each => words(each.kind)))].join(', ');
    const searched = [status.group, status.role, kinds, reason].join(' ').toLowerCase();
    return {...status, tone, reason, kinds, searched};
  }).sort((a, b) => order.indexOf(a.tone) - order.indexOf(b.tone) || byName(a.group, b.group));
}

function table(groups) {
  const heading = (label, kind) => h('th', {scope: 'col', class: kind}, label);
  return h('table.groups', {'aria-label': 'Groups, unhealthy first'},
    h('thead', null, h('tr', null,
      heading('Group', 'name'), heading('Health'), heading('Role here', 'minor'), heading('Leader', 'minor'),
      heading('Term', 'minor numeric term-column'), heading('Commit', 'minor numeric'))),
    h('tbody', null, groups.map(row)));
}

function row(group) {
  return h('tr', {key: group.group, 'data-group': group.group, 'data-health': group.tone},
    h('th', {scope: 'row'}, h('a', {href: `#/groups/${encodeURIComponent(group.group)}`}, group.group)),
    h('td', null,
      h('span.state', {class: group.tone}, icon(group.tone), TONES[group.tone]),
      group.reason && h('p.reason', null, group.kinds && h('strong', null, group.kinds, ': '), group.reason)),
    h('td.minor', null, group.role, group.drained && ', drained'),
    h('td.minor', null, group.leader ?? 'none'),
    h('td.minor.numeric', null, number(group.term)),
    h('td.minor.numeric', null, number(group.commit)));
}
