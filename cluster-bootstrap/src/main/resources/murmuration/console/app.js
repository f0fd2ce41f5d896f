// Shows the page that the URL's fragment names: #/groups/NAME, #/services/NAME, or else the overview.

import {h, render} from './dom.js';
import {EntityBrowser} from './entity-browser.js';
import {mountGroupView} from './group-view.js';
import {Overview} from './overview.js';
import {PendingWork} from './pending-work.js';
import {ServiceView} from './service-view.js';

const base = new URL('..', import.meta.url);
const [title, trail, overviewPage, servicePage, groupPage] =
  ['title', 'trail', 'overview', 'service', 'group'].map(id => document.getElementById(id));
const overview = new Overview(overviewPage, base);
const entities = new EntityBrowser(document.getElementById('entities'), base);
let serviceView = null;
/** The open page, after those that the user came through: `{kind, name, hash, scroll}`. */
let path = [{kind: 'overview', name: 'Groups', hash: '#/'}];
let polling = null;

function pageInUrl() {
  const [hash, kind, name] = /^#\/(group|service)s\/(.+)$/.exec(location.hash) ?? [];
  if (!hash) return path[0];
  try {
    return {kind, name: decodeURIComponent(name), hash};
  } catch {
    return {kind, name, hash}; // The node will say that it does not know the name.
  }
}

function pathTo(page) {
  const passed = path.findIndex(each => each.hash === page.hash);
  if (passed >= 0) return path.slice(0, passed + 1);
  const service = path.find(each => each.kind === 'service' && page.name.startsWith(`${each.name}-`));
  return [path[0], page.kind === 'group' && service, page].filter(Boolean);
}

function start({kind, name}) {
  if (kind === 'group') {
    return mountGroupView(groupPage, {base, group: name, extra: draw => new PendingWork(base, name, draw)});
  }
  if (kind === 'overview') return overview.start();
  if (serviceView?.name !== name) serviceView = new ServiceView(servicePage, base, name);
  return serviceView.start();
}

function show() {
  const first = !polling;
  const before = path;
  before.at(-1).scroll = scrollY;
  polling?.stop();
  path = pathTo(pageInUrl());
  const page = path.at(-1);

  title.textContent = page.name;
  document.title = `${page.name} · ${location.host} · Murmuration`;
  render(trail, path.slice(0, -1).map(({name, hash}) => h('span', {key: hash}, h('a', {href: hash}, name))));
  overviewPage.hidden = page.kind !== 'overview';
  servicePage.hidden = page.kind !== 'service';
  groupPage.replaceChildren();
  polling = start(page);
  entities.open(page.kind === 'overview' ? null : page.name);

  if (first) return;
  scrollTo(0, page.scroll ?? 0);
  const left = before.includes(page) && before[path.length];
  const link = left && document.querySelector(`#${page.kind} [data-${left.kind}="${CSS.escape(left.name)}"] a`);
  (link || title).focus();
}

history.scrollRestoration = 'manual';
addEventListener('hashchange', show);
show();
