import { z } from 'zod';
import { dataElement, htmlDocument, selfContained } from './html.ts';
import { h } from './preact.js';

export const plainPageId = 'failure';
export const plainPageSchema = z.object({ title: z.string(), message: z.string() });

/** Replaces a report that could not be built. It embeds its data, so that it can be relocated like a report. */
export function plainPage(content: z.infer<typeof plainPageSchema>): string {
  return htmlDocument(content.title, selfContained(''), [
    h('h1', null, content.title),
    h('p', null, content.message),
    h('p', null, 'The results are in the other files of this directory.'),
    dataElement(plainPageId, Buffer.from(JSON.stringify(content))),
  ]);
}
