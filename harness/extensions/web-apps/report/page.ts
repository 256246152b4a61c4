/** The report of `faultline race`. It shares the styles of a run's report, and needs no script. */

import { join } from 'node:path';
import { htmlDocument, selfContained } from '../../../report/html.ts';
import { type Content, h } from '../../../report/preact.js';
import { files } from '../../../store/names.ts';
import { verdictOfRaces } from '../../../store/race-head.ts';
import type { RaceFinding, RaceRecord, RaceVerdict } from '../../../store/race-record.ts';
import { readRaceRecord } from '../../../store/race-record.ts';
import { counted, shellCommand } from '../../../support/format.ts';
import { replayNeeds } from '../race/recorded-secrets.ts';
import { details, each, list, muted, table } from './elements.ts';
import { evidenceView } from './evidence-view.ts';
import { plainNotesOf, warningsOf, warningTitle, worstFirst } from './problems.ts';
import { styles } from './styles.ts';
import { acceptHint, effortOf, leftText, routeTable } from './text.ts';

interface Card {
  readonly kind: RaceVerdict['verdict'] | 'warning' | 'accepted';
  readonly title: string;
  readonly result: RaceVerdict;
  readonly body: Content;
}

const maxIndexed = 8;
const legend = 'In a serial order, the requests run one after another. In a diagram, time runs downwards.';

export function racePage(record: RaceRecord, css: string): string {
  const { name, startedAt, results, notes } = record;
  const { verdict, why } = verdictOfRaces(record);
  const cards = cardsOf(results);
  const summary = results.find(({ routes }) => routes !== undefined);
  const banner = h('header', { class: `banner ${verdict}` }, [
    h('p', { class: 'subject' }, h('strong', null, verdict), ` · ${name} · ${startedAt}`),
    h('h1', null, why),
    index(cards),
    summary?.left && h('p', null, h('strong', null, 'Left:'), ` ${leftText(summary.left)}`),
    notRaced(results),
    cards.some(({ kind }) => kind === 'violation' || kind === 'warning') && h('p', { class: 'hint' }, legend),
    replayHint(record),
    list(notes, 'problems'),
  ]);
  const main = h(
    'main',
    null,
    banner,
    cards.map((one) => card(one, cards)),
    summary && overview(summary),
  );
  return htmlDocument(`${verdict} · races of ${name}`, selfContained(css + styles), main);
}

function cardsOf(results: readonly RaceVerdict[]): Card[] {
  const findings = worstFirst(results).map(
    ({ finding, result }): Card => ({
      kind: finding.isAccepted ? 'accepted' : 'violation',
      title: finding.title,
      result,
      body: findingView(finding, result),
    }),
  );
  const warnings = results.flatMap((result) =>
    warningsOf(result).map(
      (one): Card => ({ kind: 'warning', title: warningTitle(one), result, body: evidenceView(one, one.requests) }),
    ),
  );
  const others = results
    .filter(({ routes, findings }) => routes === undefined && findings.every(({ isAccepted }) => isAccepted))
    .map((result): Card => {
      const { verdict, why, evidence, requests } = result;
      const body = [
        evidence && evidenceView(evidence, requests),
        verdict === 'pass' ? scopeOf(result) : details('Notes and limits', scopeOf(result)),
      ];
      return { kind: verdict, title: why, result, body };
    });
  const all = [...findings, ...warnings, ...others];
  return ['violation', 'warning', 'undecided', 'accepted', 'pass'].flatMap((kind) =>
    all.filter((one) => one.kind === kind),
  );
}

/** Other pages link to a race by its name. */
function idOf(own: Card, cards: readonly Card[]): string {
  const isFirst = cards.find(({ result }) => result === own.result) === own;
  return isFirst ? `race-${own.result.race}` : `${own.kind}-${cards.indexOf(own) + 1}`;
}

const subjectOf = ({ raced, race }: RaceVerdict): string =>
  raced === undefined ? race : raced.length === 2 && raced[0] === raced[1] ? `${raced[0]}, twice` : raced.join(' and ');

function card(own: Card, cards: readonly Card[]): Content {
  const { kind, title, result, body } = own;
  const id = idOf(own, cards);
  const word = h('span', { class: `verdict-word ${kind}` }, kind);
  if (kind === 'pass' || kind === 'accepted') {
    const { length } = kind === 'pass' ? plainNotesOf(result) : [];
    const head = [word, ` ${result.race} `, muted(`· ${title}${length > 0 ? ` · ${counted(length, 'note')}` : ''}`)];
    return h('section', { class: 'race folded', id }, details(head, body));
  }
  return h('section', { class: `race race-${kind}`, id }, [
    h('h2', null, word, ` ${title}`),
    !result.routes &&
      h(
        'p',
        { class: 'race-subject hint' },
        [...new Set([subjectOf(result), result.race, ...(result.tests ?? [])])].join(' · '),
      ),
    body,
  ]);
}

function index(cards: readonly Card[]): Content {
  const link = (one: Card, text: string): Content => h('a', { href: `#${idOf(one, cards)}` }, text);
  const items = cards
    .filter(({ kind }) => kind === 'violation')
    .map((one) => [link(one, one.title), muted(` · ${subjectOf(one.result)}`)]);
  const warnings = cards.filter(({ kind }) => kind === 'warning');
  return [
    items.length > 1 && list(items.slice(0, maxIndexed), 'race-index'),
    items.length > maxIndexed &&
      details(counted(items.length - maxIndexed, 'more finding'), list(items.slice(maxIndexed), 'race-index')),
    warnings[0] &&
      h(
        'p',
        null,
        link(warnings[0], counted(warnings.length, 'warning')),
        ' about errors that only concurrency causes',
      ),
  ];
}

function replayHint({ results, replay }: RaceRecord): Content {
  const needs = replayNeeds(results).map((need) => `${need}; `);
  const start = needs.length === 0 ? 'To repeat the findings: ' : `To repeat the findings, ${needs.join('')}then run `;
  return (
    results.some(({ findings }) => findings.length > 0) &&
    h('p', { class: 'hint' }, start, h('code', null, shellCommand(replay)))
  );
}

function notRaced(results: readonly RaceVerdict[]): Content {
  const items = new Set(results.flatMap((result) => result.notRaced ?? []));
  return items.size > 0 && h('p', null, h('strong', null, 'Not raced:'), ` ${[...items].join('; ')}`);
}

function overview(summary: RaceVerdict): Content {
  const { header, rows } = routeTable(summary.routes!);
  const fold = (title: string, { length }: readonly unknown[], body: Content): Content =>
    length > 0 && h('section', { class: 'race folded' }, details([title, muted(` · ${length}`)], body));
  const routes = table(
    header,
    rows.map((row) => each('td', row)),
  );
  return [
    fold('Routes', rows, [muted(effortOf(summary), 'p'), alsoRaced(summary), routes]),
    fold('Notes', plainNotesOf(summary), notesOf(summary)),
    fold('What was renamed, ignored or left out', summary.limits, list(summary.limits, 'hint')),
  ];
}

function findingView(finding: RaceFinding, result: RaceVerdict): Content {
  const { explanation, summary, remedies, isAccepted } = finding;
  const { place, text } = acceptHint(finding, result);
  return [
    !explanation && h('p', { class: 'race-sentence' }, summary),
    evidenceView(finding, result.requests),
    !isAccepted &&
      details('Usual remedies, how to tolerate it, notes and limits', [
        explanation && h('p', null, summary),
        list(remedies),
        h('p', null, `To tolerate it, add to the ${place}: `, h('code', null, text)),
        scopeOf(result),
      ]),
  ];
}

const alsoRaced = ({ racedWork }: RaceVerdict): Content =>
  racedWork && h('p', null, h('strong', null, 'Also raced:'), ` ${racedWork.join('; ')}`);

const scopeOf = (result: RaceVerdict): Content => [
  notRaced([result]),
  alsoRaced(result),
  notesOf(result),
  list([effortOf(result), ...result.limits], 'hint'),
];

const notesOf = (result: RaceVerdict): Content =>
  list(
    plainNotesOf(result).map((note) => {
      const shown = result.noted?.find((one) => one.note === note);
      return shown ? details(`Note: ${note}`, evidenceView(shown, shown.requests)) : `Note: ${note}`;
    }),
  );

/** @throws UsageError for races without a readable record */
export const storedRacePage = (directory: string, css: string): string =>
  racePage(readRaceRecord(join(directory, files.races)), css);
