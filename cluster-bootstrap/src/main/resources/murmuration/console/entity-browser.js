// Lists the entities of a group or service, and shows one as JSON. It needs the same credentials as a backup.

import {h, render} from './dom.js';
import {banner, panel} from './notices.js';
import {getJson, postForText} from './poll.js';

const PAGE_SIZE = 25;

export class EntityBrowser {
  #parent;
  #base;
  #name = null;
  #fields = {kind: '', key: '', token: ''};
  #result = null;
  #failure = null;
  /** Counts pages and requests, so that a late response is dropped. */
  #turn = 0;

  constructor(parent, base) {
    this.#parent = parent;
    this.#base = base;
  }

  /** Shows the form if the group or service with this name has entities, and otherwise nothing. */
  async open(name) {
    const turn = ++this.#turn;
    this.#name = name;
    this.#result = this.#failure = null;
    this.#parent.replaceChildren();
    const known = name && await getJson(new URL('stores', this.#base)).catch(() => null);
    if (turn === this.#turn && known?.stores.some(each => each.name === name && each.entities)) this.#draw();
  }

  async #load(query) {
    const turn = ++this.#turn;
    const url = new URL(`stores/${encodeURIComponent(this.#name)}/${query.key ? 'get' : 'list'}`, this.#base);
    const [result, failure] = await postForText(url, {...query, limit: PAGE_SIZE}, this.#fields.token.trim())
      .then(text => [{query, text, json: JSON.parse(text)}, null])
      .catch(error => [null, error]);
    if (turn !== this.#turn) return;
    [this.#result, this.#failure] = [result, failure];
    this.#draw();
  }

  #draw() {
    const input = (field, label, type) => h('input', {
      key: field,
      id: `entity-${field}`,
      type,
      autocomplete: 'off',
      'aria-label': label,
      placeholder: label,
      mount: element => element.value = this.#fields[field],
      oninput: event => this.#fields[field] = event.target.value,
    });
    const onsubmit = event => {
      event.preventDefault();
      this.#load({kind: this.#fields.kind.trim(), key: this.#fields.key || undefined});
    };
    render(this.#parent, panel('Entities', null, h('div.entities', null,
      h('form.controls', {onsubmit},
        input('key', 'Key, or nothing to list them'),
        input('kind', 'Kind, unless it is the first'),
        input('token', 'Admin token', 'password'),
        h('button', {type: 'submit'}, 'Show')),
      this.#failure && banner('failure', 'bad', 'The entities cannot be loaded.', this.#failure.status
        ? this.#failure.message || `HTTP ${this.#failure.status}.` : 'The node does not answer.'),
      this.#result && this.#describe(this.#result))));
  }

  #describe({query, text, json}) {
    const button = (key, label, next) => h('button', {key, type: 'button', onclick: () => this.#load(next)}, label);
    return [
      h('div.choices', null,
        json.entities?.map(({key, shard}) =>
          button(`key ${shard} ${key}`, h('bdi', null, key), {kind: query.kind, key, shard})),
        json.otherShards?.map(shard =>
          button(`shard ${shard}`, `Also in shard ${shard}`, {kind: query.kind, key: query.key, shard})),
        json.next && button('next', query.key ? 'More rows' : 'Next page', {...query, after: json.next})),
      h('pre', {tabindex: 0}, indented(text)),
    ];
  }
}

/** Works on the text, because parsing it would round large numbers. */
function indented(text) {
  let depth = 0;
  const line = () => `\n${'  '.repeat(depth)}`;
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*}|\[\s*]|[{}[\],:]|\s+/g, token => {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (token.length > 1 || !token.trim()) return token.trim();
    return token === ':' ? ': ' : '}]'.includes(token) ? line() + token : token + line();
  });
}
