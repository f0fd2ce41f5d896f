// Text reaches the document only through textContent, so markup in a message stays text.

import {Invalid} from './values.js';

export const byId = (id) => document.getElementById(id);

export const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));

export function element(tag, text = '') {
  const created = document.createElement(tag);
  created.textContent = text;
  return created;
}

/** Leaves equal text alone, so that a selection survives and a screen reader does not repeat it. */
export function setText(target, text) {
  if (target.textContent !== text) {
    target.textContent = text;
  }
}

/** Shows a message. The kind is "done", "problem" or "note". */
export function say(target, kind, text) {
  target.dataset.kind = kind;
  setText(target, text);
}

/** Unlike `disabled`, this keeps the keyboard focus on the button. */
export function setEnabled(button, enabled) {
  button.setAttribute('aria-disabled', String(!enabled));
}

export function onClick(button, action) {
  button.addEventListener('click', () => button.getAttribute('aria-disabled') !== 'true' && action());
}

/** Returns what `read` returns. If the input is invalid, shows why, focuses its field and returns null. */
export function validated(form, result, read) {
  form.querySelectorAll('[aria-invalid]').forEach((field) => field.removeAttribute('aria-invalid'));
  try {
    return read();
  } catch (error) {
    if (!(error instanceof Invalid)) {
      throw error;
    }
    say(result, 'problem', error.message);
    error.field.setAttribute('aria-invalid', 'true');
    error.field.focus();
    return null;
  }
}

/** Runs a task every second while the page is visible, never twice at once. */
export async function poll(task) {
  for (;;) {
    if (!document.hidden) {
      await task();
    }
    await sleep(1000);
  }
}
