// The payment form. A payment keeps its idempotency key until the ledger has decided it, so a retry cannot pay twice.

import {isDecided, newKey, pay, transferState} from './api.js';
import {byId, onClick, say, setEnabled, sleep, validated} from './dom.js';
import {centsOf, Invalid, money, ownIdOf} from './values.js';

const STORAGE_KEY = 'bank-pending-payment';

export function mountPayment(onChange) {
  const form = byId('payment');
  const result = byId('payment-result');
  /** The payment that may have been executed. The form is locked until its outcome is known. */
  let unknown = stored();
  /** The last payment that had no effect. Browsers resend a POST by themselves, so it keeps its key too. */
  let unapplied = null;
  let sending = false;
  /** The sharded bank's transfer whose state the form shows. */
  let followed = null;

  function render() {
    const {kind, from, to} = form.elements;
    from.parentElement.hidden = kind.value === 'deposit';
    to.parentElement.hidden = kind.value === 'withdrawal';
    byId('payment-fields').disabled = unknown !== null;
    byId('pay').textContent = unknown ? 'Retry' : 'Pay';
    setEnabled(byId('pay'), !sending);
    byId('forget').hidden = unknown === null || sending;
  }

  async function send(payment) {
    sending = true;
    followed = null;
    store(payment);
    say(result, 'note', `Sending the ${describe(payment)} …`);
    render();
    const answer = await pay(payment);
    sending = false;
    unapplied = null;
    if (isDecided(answer)) {
      unknown = null;
      if (answer.state) {
        follow(payment, answer);
      } else {
        say(result, answer.code ? 'problem' : 'done', answer.code ? refusal(payment, answer) : receipt(payment, answer));
      }
      if (!answer.code) {
        form.elements.amount.value = '';
      }
      onChange();
    } else if (unknown || !hadNoEffect(answer)) {
      // A retry that had no effect says nothing about the earlier attempt.
      unknown = payment;
      say(result, 'problem', `${uncertainty(payment)} ${answer.detail}`);
      byId('pay').focus();
    } else {
      unapplied = payment;
      say(result, 'problem', `Not paid, and nothing changed. ${answer.detail}`);
    }
    store(unknown);
    render();
  }

  /** A sharded bank answers after the debit, and completes or refunds the transfer later. */
  async function follow(payment, first) {
    followed = payment;
    let answer = first;
    say(result, 'note', `Pending: ${describe(payment)}. ${payment.from} was debited.`);
    while (followed === payment && !['completed', 'refunded'].includes(answer.state)) {
      await sleep(250);
      answer = await transferState(payment);
    }
    if (followed === payment) {
      const why = answer.reason === 'no-such-account' ? 'is not open' : 'would exceed the largest balance';
      const done = answer.state === 'completed';
      say(result, done ? 'done' : 'problem', done ? `Paid: ${describe(payment)}.` : `Refunded: ${describe(payment)}. ${payment.to} ${why}.`);
      onChange();
    }
  }

  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const payment = sending ? null : (unknown ?? validated(form, result, () => read(form)));
    if (payment) {
      const again = unapplied && describe(unapplied) === describe(payment);
      send(again ? unapplied : payment);
    }
  });
  form.elements.kind.addEventListener('change', render);
  onClick(byId('forget'), () => {
    say(result, 'note', `The ${describe(unknown)} may still be executed. Check the balance before you pay again. Its key was ${unknown.key}.`);
    unknown = null;
    store(null);
    form.elements.amount.value = '';
    render();
    form.elements.kind.focus();
  });
  if (unknown) {
    say(result, 'problem', uncertainty(unknown));
  }
  render();
}

function read(form) {
  const {kind, amount, from, to} = form.elements;
  const payment = {
    cents: String(centsOf(amount)),
    from: kind.value === 'deposit' ? null : ownIdOf(from),
    to: kind.value === 'withdrawal' ? null : ownIdOf(to),
    key: newKey(),
  };
  if (payment.from === payment.to) {
    throw new Invalid(to, 'A transfer needs two different accounts.');
  }
  return payment;
}

function hadNoEffect(answer) {
  return ['not-applied', 'overloaded', 'too-slow', 'malformed', 'cross-origin'].includes(answer.code);
}

function describe({from, to, cents}) {
  const kind = from && to ? 'transfer' : to ? 'deposit' : 'withdrawal';
  return `${kind} of ${money(BigInt(cents))}${from ? ` from ${from}` : ''}${to ? ` to ${to}` : ''}`;
}

function uncertainty(payment) {
  return `The outcome of the ${describe(payment)} is unknown. Retry to find out: it cannot be paid twice.`;
}

function receipt(payment, answer) {
  const balances = (answer.from ? [answer.from, answer.to] : [answer]).map((one) => `${one.account} has ${money(one.balance)}`);
  return `Paid: ${describe(payment)}, at log index ${answer.index}. ${balances.join(' and ')}.`;
}

function refusal({from, to, cents}, answer) {
  switch (answer.code) {
    case 'insufficient-funds':
      return `Refused: ${from} has less than ${money(BigInt(cents))}.`;
    case 'no-such-account':
      return `Refused: ${[from, to].filter(Boolean).join(' or ')} is not open. Open the account first.`;
    case 'balance-overflow':
      return `Refused: the balance of ${to} would exceed the largest amount.`;
    default:
      return `Refused: ${answer.detail}`;
  }
}

/** A reload during a payment must not lose its key. */
function store(payment) {
  try {
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify(payment));
  } catch {
    // The browser blocks storage, so the key lasts only until a reload.
  }
}

function stored() {
  try {
    return JSON.parse(sessionStorage.getItem(STORAGE_KEY));
  } catch {
    return null;
  }
}
