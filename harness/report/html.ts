import { deflateRawSync } from 'node:zlib';
import { verdictLine } from '../store/run-summary.ts';
import type { Bundle } from './bundle.ts';
import { packInspection } from './data/inspection.ts';
import { type Messages, packMessages } from './data/messages.ts';
import { packOperations, packReport, type Report } from './data/report.ts';
import { type Content, h, renderToString } from './preact.js';

/** Renders the report page of one run. */
export function html(report: Report, bundle: Bundle, messages?: Messages): string {
  const headline = report.isRunning ? 'running' : verdictLine(report.verdict);
  const title = `${report.verdict?.verdict ?? (report.isRunning ? 'running' : 'interrupted')} · ${report.title}`;
  const noscript = 'The rest of this report needs JavaScript; verdict.json and history.jsonl beside it do not.';
  const parts = { title, headline, noscript, data: packReport(report), later: packOperations(report.operations) };
  return pageDocument(
    { ...parts, inspection: packInspection(report.inspection), journal: messages && packMessages(messages) },
    bundle,
  );
}

export interface PageParts {
  /** The document title. */
  readonly title: string;
  /** The heading and text that are shown without JavaScript. */
  readonly headline: string;
  readonly noscript: string;
  /** The data for the first screen. */
  readonly data: Uint8Array;
  /** Data that the first screen does not wait for; it follows the script in the document. */
  readonly later?: Uint8Array;
  readonly inspection?: Uint8Array;
  /** The messages of a run with Maelstrom nodes. */
  readonly journal?: Uint8Array | undefined;
}

/** Forbids all network requests, so that a shared page cannot leak its contents. */
export const pagePolicy = "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:";

/**
 * Renders a self-contained HTML file: code, styles, and data as compressed base64. Data enters the document only as
 * base64 or escaped text, so no value from a history can become markup.
 */
export function pageDocument(
  { title, headline, noscript, data, later, inspection, journal }: PageParts,
  bundle: Bundle,
): string {
  return htmlDocument(title, selfContained(bundle.css), [
    h('noscript', null, h('h1', null, headline), h('p', null, noscript)),
    h('main', { id: 'page' }),
    dataElement('data', data),
    h('script', unescaped(inlineScript(bundle.js))),
    later && dataElement('later', later),
    inspection && dataElement('inspection', inspection),
    journal && dataElement('journal', journal),
  ]);
}

/** The shell of every page. */
export function htmlDocument(title: string, head: Content, body: Content): string {
  const common = [
    h('meta', { charset: 'utf-8' }),
    h('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' }),
    h('meta', { name: 'color-scheme', content: 'light dark' }),
    h('title', null, title),
  ];
  const root = h('html', { lang: 'en' }, h('head', null, common, head), h('body', null, body));
  return `<!doctype html>\n${renderToString(root)}\n`;
}

/** The head of a page that is one file. */
export const selfContained = (css: string): Content => [
  h('meta', { 'http-equiv': 'Content-Security-Policy', content: pagePolicy }),
  h('style', unescaped(css.replaceAll('</style', '<\\/style'))),
];

const unescaped = (code: string) => ({ dangerouslySetInnerHTML: { __html: code } });

/** Favours speed, because the data is already packed tightly. */
const compressionLevel = 4;

export function dataElement(id: string, data: Uint8Array): Content {
  const base64 = deflateRawSync(data, { level: compressionLevel }).toString('base64');
  return h('script', { type: 'application/octet-stream', id, ...unescaped(base64) });
}

/**
 * Escapes sequences that would close the script element or open an HTML comment. They can only occur in string
 * literals, where the escape does not change the value.
 */
const inlineScript = (code: string): string => code.replaceAll(/<\/(script)/gi, '<\\/$1').replaceAll('<!--', '<\\!--');
