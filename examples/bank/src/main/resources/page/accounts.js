// The list of accounts, one page at a time, and the form that opens or finds one.

import {request} from './api.js';
import {byId, element, onClick, poll, say, setEnabled, setText, validated} from './dom.js';
import {idOf, money, ownIdOf} from './values.js';

const PAGE_SIZE = 10;
const HISTORY_MAX = 1000;

export function mountAccounts() {
  const form = byId('open');
  const result = byId('open-result');
  let after = '';
  let next = null;
  let history = [];
  let asked = 0;
  let shown = 0;

  async function refresh() {
    const serial = ++asked;
    const {page, total, stale} = await read(after);
    if (serial < shown) {
      return;
    }
    shown = serial;
    if (page.code) {
      say(byId('accounts-note'), 'problem', `The balances are not up to date. ${page.detail}`);
      return;
    }
    next = page.next;
    showRows(page.accounts);
    showTotal(total);
    say(byId('accounts-note'), 'problem', stale ? 'No quorum answers. These balances come from one node and may be stale.' : '');
    setEnabled(byId('first'), after !== '');
    setEnabled(byId('previous'), history.length > 0);
    setEnabled(byId('next'), next !== null);
  }

  function go(position, earlier = [...history, after].slice(-HISTORY_MAX)) {
    after = position;
    history = earlier;
    shown = asked + 1;
    setEnabled(byId('previous'), false);
    setEnabled(byId('next'), false);
    refresh();
  }

  onClick(byId('first'), () => go('', []));
  onClick(byId('previous'), () => go(history.at(-1), history.slice(0, -1)));
  onClick(byId('next'), () => go(next));
  onClick(byId('find'), () => {
    const id = validated(form, result, () => idOf(form.elements.account));
    if (id && /[^\w-]/.test(id)) {
      showBalance(id, result);
    } else if (id) {
      say(result, 'note', `The list starts at ${id}.`);
      go(before(id));
    }
  });
  form.addEventListener('submit', async (event) => {
    event.preventDefault();
    const id = validated(form, result, () => ownIdOf(form.elements.account));
    if (id) {
      await open(id, result);
      refresh();
    }
  });
  ['first', 'previous', 'next'].forEach((id) => setEnabled(byId(id), false));
  poll(refresh);
  return {refresh};
}

async function open(id, result) {
  say(result, 'note', `Opening ${id} …`);
  const answer = await request('PUT', `accounts/${id}`);
  if (answer.code) {
    say(result, 'problem', `${id} may not be open. Try again. ${answer.detail}`);
  } else {
    say(result, 'done', answer.created ? `Opened ${id}.` : `${id} is already open.`);
  }
}

/** The list is sorted by the stored ids, so an id that is not ASCII cannot be found by its start. */
async function showBalance(id, result) {
  const answer = await request('GET', `accounts/${id}`);
  say(result, answer.code ? 'problem' : 'note', answer.code ? answer.detail : `${id} holds ${money(answer.balance)}.`);
}

/** Prefers a linearizable read, and falls back to one node's state. */
async function read(after) {
  const path = `accounts?limit=${PAGE_SIZE}&after=${after}`;
  const page = await request('GET', path);
  if (!page.code) {
    return {page, total: await request('GET', 'total'), stale: false};
  }
  const local = await request('GET', `${path}&consistency=local`);
  if (local.field === 'consistency') {
    // A sharded bank has no local reads.
    return {page};
  }
  return {page: local, total: local.code ? local : await request('GET', 'total?consistency=local'), stale: true};
}

/** The greatest possible id below this one, because the API lists the accounts after an id. */
function before(id) {
  const alphabet = '-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz';
  const lower = alphabet[alphabet.indexOf(id.at(-1)) - 1];
  return lower ? (id.slice(0, -1) + lower).padEnd(64, 'z') : id.slice(0, -1);
}

function showRows(accounts) {
  const body = byId('accounts').tBodies[0];
  if (Array.from(body.rows, (row) => row.dataset.account).join() !== accounts.map((one) => one.account).join()) {
    body.replaceChildren(...accounts.map((one) => row(one.account)));
    byId('account-ids').replaceChildren(...accounts.map((one) => element('option', one.account)));
  }
  accounts.forEach((one, i) => setText(body.rows[i].cells[1], money(one.balance)));
}

function row(account) {
  const name = element('th', account);
  name.scope = 'row';
  const created = element('tr');
  created.dataset.account = account;
  created.append(name, element('td'));
  return created;
}

function showTotal(total) {
  if (!total.code) {
    const count = total.accounts === 1 ? '1 account holds' : `${total.accounts.toLocaleString('en-US')} accounts hold`;
    setText(byId('total'), total.accounts === 0 ? 'There is no account yet. Open one above.' : `${count} ${money(total.total)}.${inFlight(total)}`);
  }
}

function inFlight({inFlight, shards}) {
  if (shards === undefined) {
    return '';
  }
  const amount = inFlight < 0n ? `-${money(-inFlight)}` : money(inFlight);
  return ` ${amount} is in flight. The shards are read at different times, so this is not one snapshot.`;
}
