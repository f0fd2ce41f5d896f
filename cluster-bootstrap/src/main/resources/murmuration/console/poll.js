// Calls the admin API. Repeated reads make one request at a time, and none while the tab is hidden.

const TIMEOUT_MILLIS = 5000;
const CHANGE_MILLIS = 15000;

/** Resolves with the JSON, or rejects with an Error whose `status` is the HTTP status, if there was a response. */
export function getJson(url, signal) {
  return fetchJson(url, {signal, headers: {Accept: 'application/json'}});
}

/** Sends a change and follows it to its result, as for `getJson`. `base` is the URL of /murmuration/. */
export async function postJson(base, url, fields, token) {
  const signal = AbortSignal.timeout(CHANGE_MILLIS + TIMEOUT_MILLIS);
  const headers = headersFor(token);
  const body = JSON.stringify({...fields, timeoutMillis: CHANGE_MILLIS});
  let result = await fetchJson(url, {method: 'POST', signal, headers, body});
  while (result.operation) {
    result = await fetchJson(new URL(`operations/${encodeURIComponent(result.operation)}`, base), {signal, headers});
  }
  return result;
}

/** Sends a read that needs credentials, and resolves with the text of its JSON. */
export async function postForText(url, fields, token) {
  const signal = AbortSignal.timeout(CHANGE_MILLIS);
  return (await fetchOk(url, {method: 'POST', signal, headers: headersFor(token), body: JSON.stringify(fields)})).text();
}

function headersFor(token) {
  return {'Content-Type': 'application/json', ...token && {Authorization: `Bearer ${token}`}};
}

async function fetchJson(url, options) {
  return (await fetchOk(url, options)).json();
}

async function fetchOk(url, options) {
  // fetch refuses a URL that has inherited credentials from the page's. The browser sends them anyway.
  const plain = Object.assign(new URL(url), {username: '', password: ''});
  const response = await fetch(plain, {...options, cache: 'no-store'});
  if (response.ok) return response;
  const body = await response.json().catch(() => null);
  throw Object.assign(new Error(body?.error ?? ''), {status: response.status, code: body?.code});
}

/**
 * Calls `load(signal)` and passes its outcome to `onData` or `onFailure`, then waits for `intervalMillis()`. Calls
 * `draw` after each outcome, and every second while a response is awaited, so that ages keep growing.
 */
export function poll({load, onData, onFailure, draw, intervalMillis}) {
  let timer;
  let request = null;
  let stopped = false;

  async function run() {
    clearTimeout(timer);
    if (stopped || request || document.hidden) return;
    request = new AbortController();
    const timeout = setTimeout(() => request.abort(), TIMEOUT_MILLIS);
    const ticks = setInterval(draw, 1000);
    const report = await load(request.signal).then(data => () => onData(data), error => () => onFailure(error));
    clearTimeout(timeout);
    clearInterval(ticks);
    request.abort(); // Ends the other requests of a load that failed.
    request = null;
    if (stopped) return;
    timer = setTimeout(run, intervalMillis());
    report();
    draw();
  }

  document.addEventListener('visibilitychange', run);
  run();
  return {
    stop() {
      stopped = true;
      clearTimeout(timer);
      request?.abort();
      document.removeEventListener('visibilitychange', run);
    },
  };
}
