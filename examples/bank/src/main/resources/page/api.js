// Requests to the bank. URLs are relative to the page, so that it works below a proxy's path.

const ROOT = new URL('../', import.meta.url);
const GRACE_MILLIS = 3000;

/**
 * Sends a request and never throws. The result is the response's JSON, with a `code` if it is a problem. A request
 * without a readable response has the code "outcome-unknown". Balances and totals are BigInts.
 */
export async function request(method, path, {body, key, seconds = method === 'GET' ? 2 : 5} = {}) {
  const url = new URL(path, ROOT);
  url.searchParams.set('timeout', `${seconds}s`);
  const headers = {Prefer: 'status-in-body', ...(key && {'Idempotency-Key': key})};
  try {
    const signal = AbortSignal.timeout(seconds * 1000 + GRACE_MILLIS);
    const response = await fetch(url, {method, headers, body, signal, cache: 'no-store'});
    const json = parse(await response.text());
    if (response.ok || json.code) {
      return {...json, created: response.status === 201};
    }
    return {code: 'outcome-unknown', detail: `The server answered with status ${response.status}.`};
  } catch {
    return {code: 'outcome-unknown', detail: `${ROOT.host} does not respond.`};
  }
}

/** JSON.parse would round amounts above 2^53. */
function parse(text) {
  const quoted = text.replace(/"(balance|total|inFlight)":(-?\d+)/g, '"$1":"$2"');
  return JSON.parse(quoted, (name, value) => (['balance', 'total', 'inFlight'].includes(name) ? BigInt(value) : value));
}

/** Sends a payment: a deposit has no `from`, and a withdrawal no `to`. `cents` is a string of digits. */
export function pay({from, to, cents, key}) {
  if (from && to) {
    const body = `{"from":${JSON.stringify(from)},"to":${JSON.stringify(to)},"amount":${cents}}`;
    return request('POST', 'transfers', {body, key});
  }
  const path = to ? `accounts/${to}/deposits` : `accounts/${from}/withdrawals`;
  return request('POST', path, {body: `{"amount":${cents}}`, key});
}

/** Asks a sharded bank whether a transfer is still pending. */
export function transferState({from, key}) {
  return request('GET', `transfers?${new URLSearchParams({from, key})}`);
}

/** Whether the ledger executed or refused a payment. A retry with the same key cannot change that result. */
export function isDecided(result) {
  return result.index !== undefined;
}

/** crypto.randomUUID exists only in secure contexts. */
export function newKey() {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  return 'page-' + Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
