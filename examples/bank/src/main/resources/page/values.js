// Parses and prints what users type. Money is whole cents in a BigInt, never a floating-point number.

const CENTS_MAX = 9223372036854775807n;

/** The accounts of the load switch start with this. */
export const LOAD_PREFIX = 'zz-page-load-';

/** Input that cannot be used. The message says why. */
export class Invalid extends Error {
  constructor(field, message) {
    super(message);
    this.field = field;
  }
}

export function money(cents) {
  return `${(cents / 100n).toLocaleString('en-US')}.${String(cents % 100n).padStart(2, '0')}`;
}

export function centsOf(field) {
  const text = field.value.trim();
  const parts = /^(\d*)(?:\.(\d{1,2}))?$/.exec(text);
  if (!text || !parts) {
    const problem = text ? `"${text}" is not an amount.` : 'The amount is missing.';
    throw new Invalid(field, `${problem} Write it like 12 or 12.50, with at most two decimals and no separators.`);
  }
  const cents = BigInt(parts[1] + (parts[2] ?? '').padEnd(2, '0'));
  if (cents < 1n || cents > CENTS_MAX) {
    throw new Invalid(field, `The amount must be from 0.01 to ${money(CENTS_MAX)}.`);
  }
  return cents;
}

export function idOf(field) {
  const text = field.value.trim().normalize();
  if (!/^[\p{L}\p{M}\p{Nd}_-]{1,64}$/u.test(text)) {
    const problem = text ? `"${text}" is not an account id.` : 'The account id is missing.';
    throw new Invalid(field, `${problem} Use 1 to 64 letters, digits, hyphens and underscores.`);
  }
  return text;
}

/** Like idOf, for an account that the user changes. */
export function ownIdOf(field) {
  const id = idOf(field);
  if (id.startsWith(LOAD_PREFIX)) {
    throw new Invalid(field, `Ids that start with ${LOAD_PREFIX} belong to the load switch. Choose another.`);
  }
  return id;
}
