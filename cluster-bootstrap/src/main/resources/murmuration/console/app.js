// Shows the page that the URL's fragment names: #/groups/NAME, or else the overview.

import {h, render} from './dom.js';
import {mountGroupView} from './group-view.js';
import {Overview} from './overview.js';

const base = new URL('..', import.meta.url);
const [title, trail, overviewPage, groupPage] =
  ['title', 'trail', 'overview', 'group'].map(id => document.getElementById(id));
const overview = new Overview(overviewPage, base);
let shown = null;
let overviewScroll = 0;

function groupInUrl() {
  const name = /^#\/groups\/(.+)$/.exec(location.hash)?.[1] ?? null;
  try {
    return name && decodeURIComponent(name);
  } catch {
    return name; // The node will say that it has no such group.
  }
}

function show() {
  const left = shown;
  const group = groupInUrl();
  if (left && !left.group) overviewScroll = scrollY;
  left?.polling.stop();

  title.textContent = group ?? 'Groups';
  document.title = `${group ?? 'Groups'} · ${location.host} · Murmuration`;
  render(trail, group && h('a', {href: '#/'}, 'Groups'));
  overviewPage.hidden = Boolean(group);
  groupPage.replaceChildren();
  shown = {group, polling: group ? mountGroupView(groupPage, {base, group}) : overview.start()};

  if (!left) return;
  scrollTo(0, group ? 0 : overviewScroll);
  const link = !group && left.group && overviewPage.querySelector(`[data-group="${CSS.escape(left.group)}"] a`);
  (link || title).focus();
}

history.scrollRestoration = 'manual';
addEventListener('hashchange', show);
show();
