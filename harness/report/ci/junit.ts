import { describeDoubt } from '../../store/doubts.ts';
import { printable } from '../../support/printable.ts';
import type { CiCase, CiResults } from './results.ts';

/**
 * Formats JUnit XML that follows Jenkins' schema (junit-10.xsd of its xUnit plug-in) and GitLab's documentation of unit
 * test reports. GitLab shows the content of a failure and ignores its attributes; Jenkins shows both.
 *
 * A violation is a failure. An undecided or failed run is an error, because neither may look like a pass. A
 * tolerated run is skipped.
 */
export function junitOf({ title, startedAt, cases: given, promises = [] }: CiResults): string {
  const cases = withUniqueNames([...given, ...promises]);
  const groups = [...Map.groupBy(cases, ({ group }) => group)];
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name: title, ...totals(cases) })}>`,
    ...groups.flatMap(([group, own]) => [
      `  <testsuite${attributes({ name: group, ...totals(own), skipped: String(skippedIn(own)), timestamp: timestampOf(startedAt) })}>`,
      ...own.map(testcase),
      '  </testsuite>',
    ]),
    '</testsuites>',
    '',
  ].join('\n');
}

/** GitLab shows only the first of several cases with the same name, so a repeated run becomes `partition 1 (2)`. */
function withUniqueNames(cases: readonly CiCase[]): CiCase[] {
  const taken = new Set<string>();
  return cases.map((one) => {
    const nameOf = (at: number): string => (at === 1 ? one.name : `${one.name} (${at})`);
    const keyOf = (name: string): string => JSON.stringify([one.group, name]);
    let at = 1;
    while (taken.has(keyOf(nameOf(at)))) at++;
    taken.add(keyOf(nameOf(at)));
    return { ...one, name: nameOf(at) };
  });
}

const skippedIn = (cases: readonly CiCase[]): number => cases.filter(({ isTolerated }) => isTolerated).length;

const totals = (cases: readonly CiCase[]): Record<string, string> => {
  const failures = cases.filter(({ verdict }) => verdict === 'violation').length;
  const passes = cases.filter(({ verdict }) => verdict === 'pass').length;
  return {
    tests: String(cases.length),
    failures: String(failures),
    errors: String(cases.length - failures - passes - skippedIn(cases)),
    time: cases.reduce((sum, { seconds }) => sum + seconds, 0).toFixed(3),
  };
};

/** UTC, without milliseconds or a time zone, which Ant's schema does not allow. */
const timestampOf = (time: Date): string => time.toISOString().slice(0, 19);

function testcase(one: CiCase): string {
  const { group, name, verdict, seconds, headline, explanation = [], details } = one;
  const doubts = (verdict === 'undecided' && one.doubts) || [];
  // Jenkins' schema allows no properties in a test case.
  const message = doubts[0] === undefined ? headline : `${doubts[0].class}: ${headline}`;
  const head = attributes({ classname: group, name, time: seconds.toFixed(3) });
  if (one.isTolerated) return `    <testcase${head}><skipped${attributes({ message })}/></testcase>`;
  if (verdict === 'pass')
    return explanation.length === 0
      ? `    <testcase${head}/>`
      : `    <testcase${head}><system-out>${escapeXml(explanation.join('\n'))}</system-out></testcase>`;
  const element = verdict === 'violation' ? 'failure' : 'error';
  const content = escapeXml(
    [
      headline,
      ...doubts.flatMap((doubt) => [describeDoubt(doubt), ...(doubt.story ?? [])]),
      ...explanation,
      ...details,
    ].join('\n'),
  );
  return `    <testcase${head}><${element}${attributes({ type: verdict, message })}>${content}</${element}></testcase>`;
}

const attributes = (values: Readonly<Record<string, string>>): string =>
  Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeXml(value).replaceAll('\n', '&#10;').replaceAll('\t', '&#9;')}"`)
    .join('');

/**
 * Escapes arbitrary text from the system under test. XML 1.0 cannot represent most control characters or lone
 * surrogates.
 */
const escapeXml = (text: string): string =>
  printable(text)
    .toWellFormed()
    .replaceAll(/[^\t\n\r\u{20}-\u{FFFD}\u{10000}-\u{10FFFF}]/gu, '\u{FFFD}')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll('\r', '&#13;');
