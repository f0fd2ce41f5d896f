// ConsoleIT runs this in the console's page, for the rules that real nodes cannot be made to show on demand.
// It returns a description of each rule that is broken.

return (async () => {
  const load = name => import(new URL(name, location.href));
  const {Comparison} = await load('comparison.js');
  const {logAxis} = await load('log-axis.js');
  const {nodeCard} = await load('node-card.js');
  const {explainFailure} = await load('notices.js');
  const {Timeline} = await load('timeline.js');
  const {Traffic} = await load('traffic.js');
  const {verdict} = await load('verdict.js');
  const {render} = await load('dom.js');

  const broken = [];
  function check(rule, actual, expected) {
    const [was, wanted] = [actual, expected].map(value => JSON.stringify(value));
    if (was !== wanted) broken.push(`${rule}: expected ${wanted}, but was ${was}`);
  }

  /** A node that follows n1 in term 2, sampled at `at` with a log of `last` committed entries. */
  const node = (name, at, last, view, stale = false) => ({name, at, stale, view: {
    role: name === 'n1' ? 'leader' : 'follower', term: 2, leader: 'n1', groupId: 'id', members: ['n1', 'n2', 'n3'],
    learners: [], last, commit: last, applied: last, terms: [{term: 2, first: 1, last}], findings: [], hears: [],
    events: [], electionTimeoutMillis: 500, nowMillis: at, ...view}});
  const differences = ({nodes}) => nodes.map(each => each.differences.map(difference => difference.about));

  {
    const comparison = new Comparison();
    const results = [1000, 2000, 3000, 4000].map(at =>
      comparison.compare([node('n1', at, at * 100), node('n2', at, at * 100 - 50_000), node('n3', at, 90_000)]));
    check('skew is not lag, but a stuck log is', differences(results.at(-1)), [[], [], ['last']]);
  }
  {
    const deposed = {role: 'leader', leader: 'n3', term: 1, commit: 10, terms: [{term: 1, first: 1, last: 13}]};
    const terms = [{term: 1, first: 1, last: 10}, {term: 2, first: 11, last: 20}];
    const compare = stale => new Comparison().compare(
      [node('n1', 0, 20, {terms}), node('n2', 0, 20, {terms, learners: ['n4']}), node('n3', 0, 13, deposed, stale)]);
    check('a deposed leader disagrees', differences(compare(false)), [[], ['members'], ['term', 'leader', 'log']]);
    check('its conflict is located', compare(false).nodes[2].conflictFrom, 11);
    check('a stale view has no say', differences(compare(true))[2], []);
  }
  {
    const compared = new Comparison().compare([node('n1', 0, 1, {role: 'follower', leader: null}), node('n2', 0, 1)]);
    check('a leader that has stepped down no longer counts', differences(compared), [[], ['leader']]);
  }
  {
    const tone = heard => verdict(new Comparison().compare([
      node('n1', 0, 1, {hears: [{node: 'n2', heard}]}), node('n2', 0, 1, {}, true), node('n3', 0, 1, {}, true)])).tone;
    check('a leader needs a majority that answers it or the console', [tone(true), tone(false)], ['warn', 'bad']);
  }
  {
    const arriving = moving => verdict(new Comparison().compare([node('n1', 0, 1), node('n2', 0, 1), node('n3', 0, 1),
      node('n4', 0, 0, {node: 'n4', role: 'waiting', leader: null, members: [], healthy: moving, moving})])).tone;
    check('a replica that is moving is no problem', [arriving(true), arriving(false)], ['ok', 'warn']);
  }
  {
    const terms = [{term: 1, first: 1, last: 5e6}, {term: 2, first: 5e6 + 1, last: 5e6 + 1}];
    const cut = node('n2', 0, 5e6 + 4, {commit: 5e6 + 1, applied: 5e6 + 1,
      terms: [...terms, {term: 3, first: 5e6 + 2, last: 5e6 + 4}]}).view;
    const position = logAxis([node('n1', 0, 9e6, {terms: [...terms, {term: 3, first: 5e6 + 2, last: 9e6}]}).view, cut],
      [cut]);
    check('a term of one entry is visible', position(5e6 + 1) - position(5e6) > 0.05, true);
    check('an uncommitted tail is visible', position(5e6 + 4) - position(5e6 + 1) > 0.05, true);
  }
  {
    const traffic = new Traffic();
    for (const [at, completed] of [[1000, 100], [2000, 300], [3000, 5], [4000, 15], [60_000, 900]]) {
      const requests = {completed, failed: 0, latencyBoundsMicros: [1000, 3000], latencyCounts: [0, completed, 0]};
      traffic.add(new Comparison().compare([node('n1', at, at, {requests})]), at);
    }
    const series = key => traffic.points.map(point => point[key] ?? null);
    check('a reset and a pause are gaps', series('completed'), [null, 200, null, 10, null, null]);
    check('commits are counted per second', series('commits'), [null, 1000, 1000, 1000, null, null]);
    check('the median lies within its bucket', series('p50')[1], 2);
  }
  {
    const events = (...changes) => changes.map(([atMillis, term, text]) => ({atMillis, kind: 'members', term, text}));
    const nodes = [
      node('n1', 0, 1, {events: events([1000, 0, 'A'], [2000, 1, 'B'], [3000, 1, 'A'])}),
      node('n2', 0, 1, {events: events([1001, 0, 'A'], [50_000, 2, 'B'], [50_001, 2, 'A'])}),
      node('n3', 0, 1, {events: events([90_000, 0, 'A'])})];
    const timeline = new Timeline();
    timeline.add(nodes);
    timeline.add(nodes);
    const element = document.createElement('div');
    render(element, timeline.describe());
    check('a late or restarted node repeats no change', [...element.querySelectorAll('.what')].map(e => e.textContent),
      ['A Seen by n1, n2 and n3.', 'B Seen by n1 and n2.', 'A Seen by n1 and n2.']);
  }
  {
    const element = document.body.appendChild(document.createElement('p'));
    render(element, 'silent for 9 s now');
    getSelection().setBaseAndExtent(element.firstChild, 0, element.firstChild, 14);
    render(element, 'silent for 10 s now');
    check('a refresh keeps the selection', String(getSelection()), 'silent for 10 s');
    element.remove();
  }
  {
    const entities = {storage: 'disk', count: 1e7, bytes: 2e9, diskBytes: 1536 << 10, unwrittenBytes: 0,
      cache: {hits: 1999, misses: 1, bytes: 192 << 20}};
    const element = document.createElement('div');
    const view = {entities, outgoing: []};
    render(element, nodeCard(new Comparison().compare([node('n1', 0, 1, view)]).nodes[0], false, null));
    const facts = [...element.querySelectorAll(':is(.fact-entities, .fact-cache) dd')];
    check('a table on disk shows its files and the cache', facts.map(e => e.textContent.replaceAll('\u00a0', ' ')),
      ['10,000,000 (1.9 GiB) on disk: 1.5 MiB of files, 0 B unwritten', '192 MiB, 99% hits since its start']);
  }
  check('a 401 names the remedy', explainFailure({status: 401})[1].includes('admin token'), true);
  return broken;
})();
