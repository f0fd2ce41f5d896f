// Compares the nodes' views, and says where each differs from the leader's. A stale view has no say.

import {count, list, number} from './format.js';

const RAFT_ROLES = ['leader', 'follower', 'candidate', 'pre-candidate', 'learner'];
const LAG_MILLIS_MIN = 2000;
const LAG_TIMEOUTS = 4;
const COMMITS_KEPT = 120;

/** A replica in any other role reports no term, leader or log that could be compared. */
export const participates = view => RAFT_ROLES.includes(view.role);

/** A replica that a sharded service is adding or removing is expected to differ, until it votes. */
export const isInTransit = view => Boolean(view?.moving && view.healthy)
  && !(participates(view) && view.members.includes(view.node));

export class Comparison {
  /** The leader's recent commit indexes, oldest first. */
  #commits = [];

  /**
   * Returns `{nodes, reference}`. The reference is the node with the best knowledge of the newest leader, or null if no
   * node knows a current one. Each node gains `differences` (`{about, sentence}`) and `conflictFrom` (index or null).
   */
  compare(nodes) {
    const current = nodes.filter(node => !node.stale && participates(node.view) && !isInTransit(node.view));
    const reference = current.filter(({view}) => view.leader && !isDeposed(view, current)).sort(byAuthority)[0] ?? null;
    this.#remember(reference);
    const newestTerm = Math.max(...current.map(node => node.view.term));
    return {
      reference,
      nodes: nodes.map(node => {
        const differences = [];
        let conflictFrom = null;
        if (current.includes(node) && reference && node !== reference) {
          const conflict = firstConflict(node.view, reference);
          conflictFrom = conflict?.index ?? null;
          differences.push(...opinions(node.view, reference), conflict ?? this.#lag(node, reference));
        } else if (current.includes(node) && !reference) {
          differences.push(...outdated(node.view, newestTerm));
        }
        return {...node, conflictFrom, differences: differences.filter(Boolean)};
      }),
    };
  }

  #remember(reference) {
    const newest = this.#commits.at(-1);
    if (!reference || (newest && reference.at <= newest.at)) return;
    if (newest && newest.groupId !== reference.view.groupId) this.#commits = [];
    this.#commits.push({at: reference.at, commit: reference.view.commit, groupId: reference.view.groupId});
    this.#commits = this.#commits.slice(-COMMITS_KEPT);
  }

  /** Views are taken at different moments, so a node lags only if it lacks what was committed seconds before. */
  #lag({view, at}, reference) {
    const allowed = Math.max(LAG_MILLIS_MIN, LAG_TIMEOUTS * view.electionTimeoutMillis);
    const {commit, applied} = reference.view;
    const due = Math.min(commit, this.#commits.findLast(sample => sample.at <= at - allowed)?.commit ?? 0);
    const entries = n => count(n, 'committed entry', 'committed entries');
    if (view.last < due) return {about: 'last', sentence: `Its log lacks ${entries(commit - view.last)}.`};
    if (view.applied < Math.min(due, applied)) {
      return {about: 'applied', sentence: `It has not applied ${entries(commit - view.applied)}.`};
    }
    return null;
  }
}

/** Whether the leader that a view names has since stepped down. A candidate may instead have been sampled too early. */
function isDeposed({leader, term}, current) {
  const own = current.find(node => node.name === leader)?.view;
  return Boolean(own) && own.role !== 'leader' && (own.term > term || (own.term === term && own.role !== 'candidate'));
}

/** What a node has yet to learn while the group has no leader. */
function outdated({term, leader}, newestTerm) {
  return [
    term < newestTerm && {about: 'term', sentence: `It is in term ${term}, but term ${newestTerm} has begun.`},
    leader && {about: 'leader', sentence: `It follows ${leader}, which no longer leads.`},
  ];
}

function byAuthority({view: a}, {view: b}) {
  return b.term - a.term || (b.role === 'leader') - (a.role === 'leader') || b.commit - a.commit;
}

function opinions(view, {name, view: theirs}) {
  const found = [];
  const add = (about, sentence) => found.push({about, sentence});
  if (view.groupId && theirs.groupId && view.groupId !== theirs.groupId) {
    add('group', `Its group has the same name as ${name}'s, but another id.`);
  }
  if (view.term !== theirs.term) add('term', `It is in term ${view.term}, but ${name} is in term ${theirs.term}.`);
  if (view.leader !== theirs.leader) {
    const believed = view.role === 'leader' ? 'It still believes that it leads' : `It follows ${view.leader}`;
    const actual = name === theirs.leader ? `${name} leads` : `${name} follows ${theirs.leader}`;
    add('leader', `${view.leader ? believed : 'It knows no leader'}, but ${actual}.`);
  }
  if (membership(view) !== membership(theirs)) {
    add('members', `It has ${membership(view)}, but ${name} has ${membership(theirs)}.`);
  }
  return found;
}

function membership({members, learners}) {
  const voters = members.length ? `voters ${list([...members].sort())}` : 'no voters';
  return learners.length ? `${voters} (learners: ${list([...learners].sort())})` : voters;
}

/** The first index at which both logs hold an entry, in different terms (§5.3). */
function firstConflict(view, {name, view: theirs}) {
  for (const run of view.terms) {
    const other = theirs.terms.find(each => each.term !== run.term && each.first <= run.last && run.first <= each.last);
    if (other) {
      const index = Math.max(run.first, other.first);
      const terms = `its entry is from term ${run.term}, and ${name}'s from term ${other.term}`;
      return {about: 'log', index, sentence: `Its log conflicts at index ${number(index)}: ${terms}.`};
    }
  }
  return null;
}
