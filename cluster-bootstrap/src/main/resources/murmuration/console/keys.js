// Keyboard navigation for a panel that has a filter and a table of links.

/** The arrow keys move between the filter and the links, and Enter in the filter opens the first match. */
export function moveFocus(event) {
  const stops = [...event.currentTarget.querySelectorAll('input, tbody a')];
  const at = stops.indexOf(event.target);
  if (at < 0 || event.altKey || event.ctrlKey || event.metaKey || event.isComposing) return;
  const step = {ArrowDown: 1, ArrowUp: -1}[event.key];
  if (step) {
    event.preventDefault();
    stops[at + step]?.focus();
  } else if (event.key === 'Enter' && at === 0) {
    stops[1]?.click();
  }
}
