import { type Content, h } from '../../../report/preact.js';

export const each = (tag: string, items: readonly Content[], attributes = {}): Content =>
  items.map((item) => h(tag, attributes, item));

export const list = (items: readonly Content[], name?: string): Content =>
  items.length > 0 && h('ul', { class: name }, each('li', items));

export const muted = (text: string, tag = 'span'): Content => h(tag, { class: 'muted' }, text);

export const details = (summary: Content, body: Content): Content =>
  h('details', null, h('summary', null, summary), body);

export const table = (header: readonly Content[], rows: readonly Content[], name?: string): Content =>
  h('table', { class: name }, h('tr', null, each('th', header, { scope: 'col' })), each('tr', rows));
