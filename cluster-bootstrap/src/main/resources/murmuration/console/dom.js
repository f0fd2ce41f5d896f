// Describes elements and updates the page in place, so that a refresh keeps focus, selection and scroll positions.
// Strings only ever become text nodes or attribute values.

const descriptions = new WeakMap();

/**
 * Describes an element. `tag` may carry classes, as in "p.note". Besides attributes, `props` may hold `key` (its
 * identity among its siblings), `on...` handlers, and `mount`, which fills the element once instead of `children`.
 * Null and false children are left out.
 */
export function h(tag, props, ...children) {
  const [name, ...classes] = tag.split('.');
  const all = {...props, class: [...classes, props?.class].filter(Boolean).join(' ') || null};
  return {name, identity: `${tag} ${props?.key ?? ''}`, props: all, children};
}

/** Makes the children of `parent` match the descriptions. */
export function render(parent, ...children) {
  const wanted = children.flat(Infinity).filter(child => child != null && child !== false && child !== '');
  const spare = new Map();
  for (const node of parent.childNodes) {
    const identity = descriptions.get(node)?.identity ?? node.nodeName;
    if (!spare.has(identity)) spare.set(identity, []);
    spare.get(identity).push(node);
  }
  const nodes = wanted.map(child => typeof child === 'object'
    ? updateElement(spare.get(child.identity)?.shift(), child)
    : updateText(spare.get('#text')?.shift(), String(child)));
  [...spare.values()].flat().forEach(node => node.remove());

  let next = parent.firstChild;
  for (const node of nodes) {
    // Moving a node would drop its focus and selection, so the others move around it.
    if (node === next || (node.parentNode === parent && isInUse(node))) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

function isInUse(node) {
  return node.contains(document.activeElement) || node.contains(document.getSelection()?.anchorNode ?? null);
}

function updateText(node, text) {
  if (!node) return document.createTextNode(text);
  const old = node.data;
  if (old === text) return node;
  // Replaces only what differs, so that a sentence stays selected while an age in it grows.
  const shorter = Math.min(old.length, text.length);
  let start = 0;
  let kept = 0;
  while (start < shorter && old[start] === text[start]) start++;
  while (start + kept < shorter && old.at(-1 - kept) === text.at(-1 - kept)) kept++;
  node.replaceData(start, old.length - start - kept, text.slice(start, text.length - kept));
  return node;
}

function updateElement(existing, description) {
  const element = existing ?? document.createElement(description.name);
  const before = descriptions.get(element)?.props ?? {};
  descriptions.set(element, description);
  for (const name of Object.keys({...before, ...description.props})) {
    const value = description.props[name];
    if (value === before[name] || name === 'key' || name === 'mount') continue;
    if (name.startsWith('on')) element[name] = value;
    else if (name === 'style') element.style.cssText = value ?? ''; // The attribute is forbidden by the CSP.
    else if (value == null) element.removeAttribute(name);
    else element.setAttribute(name, value);
  }
  if (!description.props.mount) render(element, description.children);
  else if (!existing) description.props.mount(element);
  return element;
}
