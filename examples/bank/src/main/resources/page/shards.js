// The placement of a sharded bank: a card for each node, and a row for each shard.

import {request} from './api.js';
import {element, poll, say, setText, sleep} from './dom.js';

/** Only a sharded bank has the route. Its answer may be a problem, so this does not wait for the placement group. */
export async function isSharded() {
  let answer = await request('GET', 'placement');
  while (answer.code === 'outcome-unknown') {
    await sleep(1000);
    answer = await request('GET', 'placement');
  }
  return answer.code !== 'no-such-resource';
}

/** `buttons` maps a node's name to its fault buttons, which must work while the placement is unknown. */
export function mountShards(parent, buttons) {
  const verdict = classed('p', 'bank-result');
  const nodes = classed('div', 'nodes');
  const panel = classed('section', 'panel');
  const table = element('table');
  const cards = new Map();

  function card(name) {
    if (!cards.has(name)) {
      cards.set(name, nodeCard(name, buttons.get(name)));
      nodes.append(cards.get(name));
    }
    return cards.get(name);
  }

  verdict.id = 'placement';
  verdict.setAttribute('role', 'status');
  table.id = 'shards';
  table.createTHead().insertRow().append(...['Shard', 'Leader', 'Replicas', 'Move'].map((title) => element('th', title)));
  const body = table.createTBody();
  panel.append(element('h2', 'Shards'), table);
  parent.className = 'group-view';
  parent.append(verdict, nodes, panel);
  buttons.forEach((unused, name) => card(name));
  poll(async () => {
    const map = await request('GET', 'placement');
    if (map.code) {
      say(verdict, 'problem', `The placement is not up to date. ${map.detail}`);
      return;
    }
    say(verdict, map.balanced ? 'done' : 'note', map.balanced ? 'The placement is balanced.' : map.why);
    map.nodes.forEach((node) => showNode(card(node.name), node));
    map.shards.forEach((shard, i) => showShard(body.rows[i] ?? body.insertRow(), shard, map.moves));
  });
}

function classed(tag, className) {
  return Object.assign(element(tag), {className});
}

function nodeCard(name, buttons) {
  const card = classed('article', 'node');
  const header = element('header');
  card.dataset.node = name;
  header.append(element('h3', name), classed('span', 'role'));
  card.append(header, classed('p', 'note'));
  if (buttons) {
    card.appendChild(classed('div', 'node-actions')).append(buttons);
  }
  return card;
}

function showNode(card, {state, replicas, leaders}) {
  card.classList.toggle('bad', state === 'UNREACHABLE' || state === 'DEAD');
  setText(card.querySelector('.role'), state.toLowerCase());
  setText(card.querySelector('.note'), `Replicas: ${replicas}. Leads: ${leaders}.`);
}

function showShard(row, {number, group, leader, voters}, moves) {
  const move = moves.find((one) => one.group === group);
  const moving = move ? `${move.kind.toLowerCase()}${move.from ? ` from ${move.from}` : ''}${move.to ? ` to ${move.to}` : ''}` : '';
  [String(number), leader ?? 'none', voters.join(', '), moving].forEach((text, i) => setText(row.cells[i] ?? row.insertCell(), text));
}
