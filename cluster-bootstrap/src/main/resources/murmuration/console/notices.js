// The icons, banners, panels and findings that the pages share.

import {h} from './dom.js';
import {age, words} from './format.js';

/** Each tone (ok, warn, bad, unknown) has a shape and a sign of its own, and text beside it says the same. */
export function icon(tone) {
  return h('span.icon', {class: tone, 'aria-hidden': 'true'});
}

/** Screen readers announce `sentence` when it changes, so numbers that change all the time belong in `detail`. */
export function banner(kind, tone, sentence, detail) {
  return h(`div.banner.${kind}`, {class: tone},
    icon(tone),
    h('div', null, h('p.sentence', {role: 'status'}, sentence), detail && h('p.detail', null, detail)));
}

export function panel(title, hint, content) {
  return h('section.panel', {key: title}, h('header', null, h('h2', null, title), h('p.note', null, hint)), content);
}

export function finding({kind, about, sentence}) {
  return h('li.finding', {key: `${kind} ${about}`}, h('strong', null, words(kind), ': '), sentence);
}

/** Explains a failed poll, as a banner's sentence and detail. `node` and `loadedAt` are from the last success. */
export function explainFailure(error, node, loadedAt) {
  const who = node ? `${node}, which serves this page,` : 'The node that serves this page';
  const shown = loadedAt ? `The last update was ${age(Date.now() - loadedAt)} ago. ` : '';
  if (error.status === 401) {
    return [`${who} asks for credentials (HTTP 401).`,
      `${shown}With TLS, the console needs the admin token or a client certificate from the cluster's CA. Reload the`
      + ' page, and enter the token as the password, with any user name.'];
  }
  if (error.code === 'unknown_group') return [`${who} has no such group.`, shown + error.message];
  if (error.code === 'unknown_service') return [`${who} has no such service.`, shown + error.message];
  if (error.code === 'placement_unavailable') return ['The placement is unavailable.', shown + error.message];
  if (error.status) return [`${who} answers with HTTP ${error.status}.`, `${shown}${error.message} Retrying.`];
  return [`${who} does not answer.`,
    `${shown}Retrying. The other nodes may be fine: open the console on one of them.`];
}
