// Formats numbers, durations and lists. The console is in English, like the sentences that the nodes send.

const whole = new Intl.NumberFormat('en-US', {maximumFractionDigits: 0});
const short = new Intl.NumberFormat('en-US', {notation: 'compact', maximumSignificantDigits: 3});
const rounded = new Intl.NumberFormat('en-US', {maximumSignificantDigits: 2});
const conjunction = new Intl.ListFormat('en-GB');
const time = new Intl.DateTimeFormat('en-GB', {timeStyle: 'medium'});
const day = new Intl.DateTimeFormat('en-GB', {day: 'numeric', month: 'short'});

export const number = value => whole.format(value);
export const compact = value => short.format(value);
export const list = names => conjunction.format(names);
export const count = (n, one, many = `${one}s`) => `${number(n)} ${n === 1 ? one : many}`;
export const rate = value => value < 10 ? rounded.format(value) : number(value);
export const latency = millis => millis < 1000 ? `${rounded.format(millis)} ms` : `${rounded.format(millis / 1000)} s`;
export const clock = millis => time.format(millis);
export const byName = new Intl.Collator('en', {numeric: true}).compare;

/** A size, such as "1.5 MiB", that does not break across lines. */
export function bytes(size) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, size)) / 10));
  return `${rate(size / 1024 ** power)}\u00a0${units[power]}`;
}

/** The time of day, with the date unless it is today. */
export function moment(millis) {
  return day.format(millis) === day.format(Date.now()) ? clock(millis) : `${day.format(millis)} ${clock(millis)}`;
}

export function age(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86400)} days`;
}

/** Turns NO_LEADER into "No leader". */
export function words(constant) {
  return constant.charAt(0).toUpperCase() + constant.slice(1).toLowerCase().replaceAll('_', ' ');
}
