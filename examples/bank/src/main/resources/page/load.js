// The load switch. The load comes from this tab, so it ends with the tab, and it uses only accounts of its own.

import {newKey, pay, request} from './api.js';
import {byId, setText, sleep} from './dom.js';
import {LOAD_PREFIX} from './values.js';

/** A browser opens six connections to a server, and the rest of the page needs the others. */
const WORKERS = 2;
const PER_SECOND_MAX = 40;
const MINUTES_MAX = 10;
const TOP_UP_CENTS = '100000';
const OFF = `Up to ${PER_SECOND_MAX} transfers a second between accounts of its own.`;

export function mountLoad() {
  const toggle = byId('load');
  const status = byId('load-status');
  let current = null;

  async function work(run, pair) {
    while (current === run && performance.now() < run.end) {
      const [answer] = await Promise.all([transfer(pair), sleep((1000 * WORKERS) / PER_SECOND_MAX)]);
      run[answer.code ? 'failed' : 'paid']++;
      if (current === run) {
        const why = answer.code ? ` ${answer.title ?? answer.detail}` : '';
        setText(status, `${run.paid.toLocaleString('en-US')} transfers paid, ${run.failed} failed or unknown.${why}`);
      }
      if (answer.code) {
        await sleep(500);
      }
    }
    if (current === run) {
      current = null;
      toggle.checked = false;
      setText(status, `The load stopped after ${MINUTES_MAX} minutes.`);
    }
  }

  toggle.addEventListener('change', () => {
    current = toggle.checked ? {paid: 0, failed: 0, end: performance.now() + MINUTES_MAX * 60_000} : null;
    setText(status, current ? 'Starting …' : OFF);
    for (let i = 0; current && i < WORKERS; i++) {
      work(current, [LOAD_PREFIX + (2 * i + 1), LOAD_PREFIX + (2 * i + 2)]);
    }
  });
  setText(status, OFF);
}

/** Transfers up to 1.00 within a pair of accounts, which it opens and funds when the ledger asks for that. */
async function transfer(pair) {
  const [from, to] = Math.random() < 0.5 ? pair : [pair[1], pair[0]];
  const send = () => pay({from, to, cents: String(1 + Math.floor(Math.random() * 100)), key: newKey()});
  let answer = await send();
  if (answer.code === 'no-such-account') {
    await request('PUT', `accounts/${from}`);
    await request('PUT', `accounts/${to}`);
    answer = await send();
  }
  if (answer.code === 'insufficient-funds') {
    await pay({to: from, cents: TOP_UP_CENTS, key: newKey()});
    answer = await send();
  }
  return answer;
}
