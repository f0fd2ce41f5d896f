// The fault buttons in each node's card. Only the server of "bank up" has their routes.

import {request} from './api.js';
import {byId, element, onClick, poll, say, setEnabled, setText, sleep} from './dom.js';

const FAULTS = [
  {name: 'kill', label: 'Kill', applies: (node) => node.process !== 'stopped'},
  {name: 'pause', label: 'Pause', applies: (node) => node.process === 'running'},
  {name: 'cut', label: 'Cut off', applies: (node) => !node.cut},
  {name: 'restart', label: 'Restart', applies: () => true},
  {name: 'resume', label: 'Resume', applies: (node) => node.process === 'paused'},
  {name: 'heal', label: 'Heal', applies: (node) => node.cut},
];
const PROCESS = {running: 'Running', paused: 'Paused', stopped: 'Not running'};

/** Returns a map from each node's name to its buttons, which is empty if this server injects no faults. */
export async function mountFaults() {
  const note = byId('faults-note');
  let answer = await request('GET', 'nodes');
  while (answer.code === 'outcome-unknown') {
    await sleep(1000);
    answer = await request('GET', 'nodes');
  }
  if (answer.code) {
    say(note, 'note', 'The buttons that kill, pause and cut off nodes are on the page that "bank up" serves.');
    return new Map();
  }
  const panels = new Map(answer.nodes.map((node) => [node.node, panel(node, note)]));
  poll(async () => {
    const asked = performance.now();
    const {nodes = []} = await request('GET', 'nodes');
    nodes.forEach((node) => panels.get(node.node)?.update(node, asked));
  });
  return new Map(Array.from(panels, ([name, {root}]) => [name, root]));
}

function panel(initial, note) {
  const name = initial.node;
  const root = element('div');
  const state = element('p');
  const buttons = FAULTS.map((fault) => element('button', fault.label));
  let node = initial;
  /** An answer that was requested before the last fault ended is outdated. */
  let validFrom = 0;

  function render() {
    const busy = validFrom === Infinity;
    root.dataset.process = node.process;
    root.dataset.cut = node.cut;
    setText(state, PROCESS[node.process] + (node.cut ? ', cut off' : ''));
    FAULTS.forEach((fault, i) => setEnabled(buttons[i], !busy && fault.applies(node)));
  }

  async function inject(fault) {
    validFrom = Infinity;
    render();
    const answer = await request('POST', `nodes/${name}/${fault.name}`, {seconds: 60});
    say(note, 'problem', answer.code ? `${fault.label} ${name} failed: ${answer.detail}` : '');
    node = answer.nodes?.find((other) => other.node === name) ?? node;
    validFrom = performance.now();
    render();
  }

  FAULTS.forEach((fault, i) => {
    buttons[i].type = 'button';
    buttons[i].dataset.fault = fault.name;
    buttons[i].setAttribute('aria-label', `${fault.label} ${name}`);
    onClick(buttons[i], () => inject(fault));
  });
  root.className = 'bank-faults';
  root.setAttribute('role', 'group');
  root.setAttribute('aria-label', `Faults of ${name}`);
  state.setAttribute('role', 'status');
  root.append(state, ...buttons);
  render();
  return {
    root,
    update(fresh, asked) {
      if (asked >= validFrom) {
        node = fresh;
        render();
      }
    },
  };
}
