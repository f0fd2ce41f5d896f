// Sums up a group in one sentence. It holds no index or age, so it changes only when the situation does.

import {isInTransit, participates} from './comparison.js';
import {list, words} from './format.js';

const TOPICS = {group: 'the group id', term: 'the term', leader: 'the leader', members: 'the members', log: 'the log'};

/** Returns `{tone, sentence}` for the result of a comparison. */
export function verdict({nodes, reference}) {
  const current = nodes.filter(node => !node.stale);
  if (!current.length) return {tone: 'unknown', sentence: 'No node has a current view of this group.'};
  const problems = describeProblems(nodes);
  if (!reference) {
    const standing = current.filter(node => node.view.role.endsWith('candidate'));
    const clauses = [clause(standing, 'is asking for votes', 'are asking for votes'), ...problems].filter(Boolean);
    const lacking = current.length < nodes.length ? 'No node that answers has a leader' : 'The group has no leader';
    return {tone: 'bad', sentence: `${lacking}${clauses.length ? `: ${clauses.join('; ')}` : ''}.`};
  }

  const {leader, term, members} = reference.view;
  const backers = nodes.filter(node => members.includes(node.name) && backs(node, reference));
  const leads = `${leader} leads in term ${term}`;
  if (backers.length <= members.length / 2) {
    const share = `${backers.length} of ${members.length} voters`;
    return {tone: 'bad', sentence: [`Only ${share} can confirm that ${leads}`, ...problems].join('; ') + '.'};
  }
  if (reference.name !== leader) {
    return {tone: 'warn', sentence: [`A majority believes that ${leads}`, ...problems].join('; ') + '.'};
  }
  if (problems.length) return {tone: 'warn', sentence: `${leads}, but ${problems.join('; ')}.`};

  const moving = clause(current.filter(node => isInTransit(node.view)), 'is moving', 'are moving');
  const all = nodes.length === 1
    ? `${leads} as the only member`
    : `${leads} and ${nodes.length === 2 ? 'both' : `all ${nodes.length}`} nodes agree`;
  const agreed = moving ? `${leads}, and the replica on ${moving}` : all;
  const reporting = current.filter(node => node.view.findings.length);
  if (!reporting.length) return {tone: 'ok', sentence: `${agreed}.`};
  const kinds = new Set(reporting.flatMap(node => node.view.findings.map(each => words(each.kind).toLowerCase())));
  const reported = `${clause(reporting, 'reports', 'report')}: ${[...kinds].join(', ')}`;
  return {tone: 'warn', sentence: `${agreed}, but ${reported}.`};
}

/** A node that does not answer the console may still answer the leader. */
function backs({name, view, stale}, reference) {
  if (!stale) return view.leader === reference.view.leader && view.term === reference.view.term;
  const {role, hears, quiescent} = reference.view;
  return role === 'leader' && (quiescent || hears.some(peer => peer.node === name && peer.heard));
}

function describeProblems(nodes) {
  const disputed = node => node.differences.map(each => TOPICS[each.about]).filter(Boolean);
  const dissenting = nodes.filter(node => disputed(node).length);
  const absent = nodes.filter(node => !node.stale && !participates(node.view) && !isInTransit(node.view));
  const topics = list([...new Set(dissenting.flatMap(disputed))]);
  return [
    clause(dissenting, `disagrees about ${topics}`, `disagree about ${topics}`),
    clause(nodes.filter(node => node.differences.length && !dissenting.includes(node)), 'lags behind', 'lag behind'),
    clause(absent, 'is not participating', 'are not participating'),
    clause(nodes.filter(node => node.stale), 'does not answer', 'do not answer'),
  ].filter(Boolean);
}

function clause(nodes, one, many) {
  return nodes.length ? `${list(nodes.map(node => node.name))} ${nodes.length === 1 ? one : many}` : null;
}
