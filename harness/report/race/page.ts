/** The report of `faultline race`. It shares the styles of a run's report, and needs no script. */
import { join } from 'node:path';
import { writeFileAtomic } from '../../store/atomic-file.ts';
import { files } from '../../store/names.ts';
import type { RaceEvidence, RaceFinding, RaceLine, RaceRecord, RaceVerdict } from '../../store/race-record.ts';
import { mostSevere } from '../../support/exit-codes.ts';
import { counted, shellCommand } from '../../support/format.ts';
import { documentHead, escapeHtml } from '../html.ts';
import { shippedBundle } from '../shipped-bundle.ts';
import { acceptHint, effortOf, parametersText, routeTable } from './text.ts';

/** Markup. Any plain string is escaped when it is inserted. */
interface Html {
  readonly markup: string;
}

type Content = string | Html | readonly Content[] | false | undefined;

const markupOf = (content: Content): string =>
  !content
    ? ''
    : typeof content === 'string'
      ? escapeHtml(content)
      : 'markup' in content
        ? content.markup
        : content.map(markupOf).join('');

const h = (parts: TemplateStringsArray, ...values: Content[]): Html => ({
  markup: parts.map((part, at) => part + markupOf(values[at])).join(''),
});

const styles = `
.race table { width: 100%; margin: 8px 0 }
.race td { overflow-wrap: anywhere }
.race .race-lanes { table-layout: fixed }
.race-lanes td, .race-lanes th { border-left: 1px solid var(--line); white-space: normal }
.race-lanes td { border-bottom: 0 }
.race-lanes td:not(:empty) { background: var(--lane); border-bottom: 1px solid var(--line) }
.line-request, .line-response, .line-fault { font-weight: 600 }
.line-wait { color: var(--doubt) }
.line-fault { color: var(--violation) }
.race th[scope=row] { width: 1% }`;

/** Resolves to its path. */
export async function writeRaceReport(directory: string, record: RaceRecord): Promise<string> {
  const path = join(directory, files.report);
  await writeFileAtomic(path, racePage(record, (await shippedBundle('report')).css));
  return path;
}

export function racePage({ name, startedAt, results, replay, notes }: RaceRecord, css: string): string {
  const verdict = mostSevere(results.map(({ verdict }) => verdict));
  const sorted = ['violation', 'undecided', 'pass'].flatMap((kind) =>
    results.filter(({ verdict, routes }) => verdict === kind && routes === undefined),
  );
  const summary = results.find(({ routes }) => routes !== undefined);
  const { length } = results.filter((result) => result.verdict === verdict);
  const ending = verdict === 'pass' ? 'passed' : verdict === 'violation' ? 'failed' : 'could not be decided';
  const body = h`<main>
<header class="banner ${verdict}">
<p class="subject"><strong>${verdict}</strong> · ${name} · ${startedAt}</p>
<h1>${summary?.why ?? `${length} of ${counted(results.length, 'race')} ${ending}`}</h1>
${notRaced(results)}
${results.some(({ findings }) => findings.length > 0) && h`<p>To repeat the orders below: <code>${shellCommand(replay)}</code></p>`}
${list(notes, 'problems')}
</header>
${summary && overview(summary, sorted)}${sorted.map(section)}
</main>`;
  return `${documentHead(`${verdict} · races of ${name}`, css + styles)}\n<body>\n${body.markup}\n</body>\n</html>\n`;
}

const list = (items: readonly string[], name = ''): Content =>
  items.length > 0 && h`<ul class="${name}">${items.map((item) => h`<li>${item}</li>`)}</ul>`;

function notRaced(results: readonly RaceVerdict[]): Content {
  const items = new Set(results.flatMap((result) => result.notRaced ?? []));
  return items.size > 0 && h`<p><strong>Not raced:</strong> ${[...items].join('; ')}</p>`;
}

function overview(summary: RaceVerdict, results: readonly RaceVerdict[]): Html {
  const { header, rows } = routeTable(summary.routes!);
  return h`<section class="race"><h2>Overview <span class="muted">· ${effortOf(summary)}</span></h2>
<ul>${results.map(({ race, why }) => h`<li><a href="#race-${race}">${race}</a>: ${why}</li>`)}</ul>
<table><tr>${header.map((name) => h`<th scope="col">${name}</th>`)}</tr>
${rows.map((row) => h`<tr>${row.map((text) => h`<td>${text}</td>`)}</tr>\n`)}</table>
${list(summary.notes.map((note) => `Note: ${note}`))}
<details><summary>What was renamed, ignored or left out</summary>${list(summary.limits, 'hint')}</details>
</section>`;
}

const section = (result: RaceVerdict): Html => h`<section class="race" id="race-${result.race}">
<h2><span class="verdict-word ${result.verdict}">${result.verdict}</span> ${result.race}</h2>
<p><strong>${result.why}</strong> <span class="muted">· ${effortOf(result)}</span></p>
${notRaced([result])}
${result.findings.map((one) =>
  one.isAccepted
    ? h`<details><summary>Accepted: ${one.title}</summary>${finding(one, result)}</details>`
    : finding(one, result),
)}
${result.evidence && evidence(result.evidence, result)}
${list(result.notes.map((note) => `Note: ${note}`))}${list(result.limits, 'hint')}
</section>`;

const finding = (one: RaceFinding, result: RaceVerdict): Html => h`<p>${one.summary}</p>
${evidence(one, result)}
${one.remedies.length > 0 && h`<h3>Usual remedies</h3>${list(one.remedies)}`}
${!one.isAccepted && h`<p class="hint">To tolerate it, add to the ${result.entry ? 'command' : 'race'}: <code>${result.entry ? shellCommand(['--accept', one.title]) : acceptHint(one)}</code></p>`}`;

const evidence = ({ lines, sections }: RaceEvidence, { requests }: RaceVerdict): Content => [
  lines.length > 0 &&
    h`<table class="race-lanes"><tr>${requests.map(({ name, node }) => h`<th scope="col">${name} on ${node}</th>`)}</tr>
${lines.map((line) => h`<tr>${requests.map((_, at) => (at === line.request ? cell(line) : h`<td></td>`))}</tr>\n`)}</table>`,
  sections.map(({ title, items }) => [
    h`<h3>${title}</h3>`,
    items.length === 0
      ? h`<p class="muted">Nothing.</p>`
      : h`<table>${items.map(({ subject, text }) => h`<tr><th scope="row">${subject}</th><td>${text}</td></tr>`)}</table>`,
  ]),
];

const cell = (line: RaceLine): Html =>
  h`<td class="line-${line.kind}">${line.role && h`<span class="muted">${line.role}:</span> `}${line.text} ${parametersText(line)}${
    line.result && h`<div class="muted">→ ${line.result}</div>`
  }</td>`;
