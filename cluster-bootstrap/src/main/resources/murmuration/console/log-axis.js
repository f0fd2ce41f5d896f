// Maps log indexes to positions on an axis that all nodes share. The axis is linear, except that it widens whatever an
// operator must see, such as a term of one entry or an uncommitted tail of three, in a log of millions.

const PREFIX_SHARE = 0.1;
const RECENT_TERMS = 6;
const RECENT_TERM_SHARE = 0.16;
const OLD_TERMS_SHARE = 0.25;
const TAIL_SHARE = 0.1;

/** The last index before the entries whose terms a view lists. */
export const prefixEnd = view => view.terms.length ? view.terms[0].first - 1 : view.last;

/**
 * Returns a function from an index to the position of that entry's end, between 0 and 1. The tails of `suspects` are
 * widened one by one. Those of the others are widened together, because they differ only by the moment of sampling.
 */
export function logAxis(views, suspects) {
  const indexes = views.flatMap(view => [
    view.commit, view.applied, view.last, ...view.terms.flatMap(run => [run.first - 1, run.last])]);
  const points = [...new Set([0, ...indexes])].sort((a, b) => a - b);
  const head = points.at(-1);
  const start = Math.min(...views.map(prefixEnd));
  // widths[i] belongs to the entries after points[i - 1], up to points[i].
  const widths = points.map((point, i) => {
    const entries = i ? point - points[i - 1] : 0;
    return entries && (point <= start ? PREFIX_SHARE * entries / start : entries / (head - start));
  });

  function widen(after, upTo, share) {
    const inside = points.flatMap((point, i) => point > after && point <= upTo ? [i] : []);
    const width = inside.reduce((sum, i) => sum + widths[i], 0);
    if (width < share) inside.forEach(i => widths[i] *= share / width);
  }

  const terms = termSpans(views);
  terms.forEach((span, rank) => widen(span.first - 1, span.last,
    rank < RECENT_TERMS ? RECENT_TERM_SHARE : Math.min(0.03, OLD_TERMS_SHARE / (terms.length - RECENT_TERMS))));
  const others = views.filter(view => !suspects.includes(view));
  widen(Math.min(...others.map(view => view.applied)), Math.max(...others.map(view => view.last)), TAIL_SHARE / 2);
  for (const view of suspects) {
    widen(view.applied, view.commit, TAIL_SHARE / 2);
    widen(view.commit, view.last, TAIL_SHARE);
    widen(view.last, head, TAIL_SHARE);
  }

  const total = widths.reduce((sum, width) => sum + width, 0) || 1;
  let end = 0;
  const positions = new Map(points.map((point, i) => [point, (end += widths[i]) / total]));
  return index => positions.get(index);
}

/** The entries that each term covers on any node, newest term first. */
function termSpans(views) {
  const spans = new Map();
  for (const run of views.flatMap(view => view.terms)) {
    const {first, last} = spans.get(run.term) ?? run;
    spans.set(run.term, {term: run.term, first: Math.min(first, run.first), last: Math.max(last, run.last)});
  }
  return [...spans.values()].sort((a, b) => b.term - a.term);
}
