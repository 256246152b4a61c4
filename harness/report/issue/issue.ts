/** The text for an issue. `faultline export` and the report's button both get it from here. */

import type { Diagnosis, StoryLine, ViolatedInvariant } from '../../store/diagnosis.ts';
import type { RunRecord } from '../../store/run-record.ts';
import type { KeptData, PowerLoss } from '../../store/violation-record.ts';
import { seconds, shellCommand } from '../../support/format.ts';
import { describeCause } from '../data/cause.ts';
import { describeChoice, describeRows, numberedRows } from '../data/invariants.ts';
import type { IssueFacts } from '../data/issue-facts.ts';
import type { Report } from '../data/report.ts';
import { barsAsText } from '../page/first-screen/bars.ts';
import { labelOf, rowsOf, subjectLine } from '../page/first-screen/subject.ts';
import { logParts } from './logs.ts';
import { markdown, type Part } from './markdown.ts';
import { requestParts } from './requests.ts';
import { definitionParts, programParts, startParts } from './setup.ts';

/** Describes the failure in self-contained Markdown for a bug report. */
export function issueMarkdown(report: Report, diagnosis: Diagnosis): string {
  const { run, issue = { hadPowerLoss: false, versionLines: [] } } = report;
  const section = (heading: string, parts: readonly Part[]): Part[] =>
    parts.length === 0 ? [] : [{ heading, level: 4 }, ...parts];
  const ofHistory = [
    ...section('Faults', faultParts(issue)),
    ...section('Requests and responses', requestParts(report, diagnosis)),
    ...section('Lost file operations', lossParts(issue, diagnosis)),
  ];
  if (run === undefined)
    return markdown([
      ...summaryParts(report, diagnosis),
      ...ofHistory,
      { prose: 'Only the history is known, not the program, its configuration, its logs or its data.' },
    ]);
  return markdown([
    ...summaryParts(report, diagnosis),
    ...section('Program', programParts(run, issue)),
    ...section('Start commands and configuration', startParts(run, issue)),
    ...ofHistory,
    ...section('Logs', logParts(report)),
    ...section('Data directories', [{ prose: describeData(run, issue.record?.data) }]),
    ...section('How to repeat it', [...repeatParts(run, report.replay, issue), ...definitionParts(run, issue)]),
  ]);
}

function summaryParts(report: Report, diagnosis: Diagnosis): Part[] {
  const { headline, sentence, story, invariant, expected, otherFailures = [] } = diagnosis;
  const rows = rowsOf(report, diagnosis).map(({ row }) => row);
  const lines = [...(invariant === undefined ? [] : evidenceOf(diagnosis, invariant)), ...alignedStory(story)];
  const findings = (report.verdict?.findings ?? []).filter(({ verdict }) => verdict === 'violation');
  return [
    { heading: headline, level: 3 },
    { prose: subjectLine(report) },
    { prose: [sentence, ...(report.levels ?? [])].join(' ') },
    { prose: expected === undefined ? '' : `This is expected: ${expected.why} (${expected.source})` },
    { code: (story.length === 0 ? [...lines, ...findings.map(({ why }) => why)] : lines).join('\n'), language: 'text' },
    { code: rows.length === 0 ? '' : barsAsText(rows, (row) => labelOf(row, story)), language: 'text' },
    {
      list: [
        ...otherFailures.map((other) => `Also in this run: ${other.headline}`),
        ...(report.verdict?.notes ?? []).map((note) => `Note: ${note}`),
        ...report.problems,
      ],
    },
    ...otherFailures.flatMap(({ headline, story = [], isRestatement }): Part[] =>
      isRestatement || story.length === 0
        ? []
        : [
            { heading: headline, level: 4 },
            { code: alignedStory(story).join('\n'), language: 'text' },
          ],
    ),
  ];
}

function alignedStory(story: readonly StoryLine[]): string[] {
  const width = Math.max(0, ...story.map(({ atNs }) => seconds(atNs).length));
  return story.flatMap(({ atNs, text, details = [] }) => [
    `${seconds(atNs).padStart(width)}  ${text}`,
    ...details.map((detail) => ' '.repeat(width + 4) + detail),
  ]);
}

function evidenceOf(diagnosis: Diagnosis, invariant: ViolatedInvariant): string[] {
  const { columns, rows } = numberedRows(invariant);
  const table = [`${describeRows(invariant, rows.length)}:`, ...[columns, ...rows].map((row) => row.join(' | ')), ''];
  return [
    ...(invariant.source === undefined ? [] : [invariant.source.trim(), '']),
    ...(rows.length === 0 ? [] : table),
    `${describeChoice(diagnosis, invariant)}:`,
  ];
}

function faultParts({ faults }: IssueFacts): Part[] {
  if (faults === undefined) return [{ prose: 'The faults were not recorded.' }];
  return faults.length === 0 ? [{ prose: 'No fault was injected.' }] : [{ code: faults.join('\n'), language: 'text' }];
}

function lossParts({ record, hadPowerLoss }: IssueFacts, { crashTrace = [] }: Diagnosis): Part[] {
  const lines =
    crashTrace.length > 0
      ? crashTrace
      : (record?.powerLosses ?? []).toSorted((a, b) => a.atNs - b.atNs).flatMap(lossLines);
  if (lines.length > 0) return [{ code: lines.join('\n'), language: 'text' }];
  return hadPowerLoss ? [{ prose: 'What the power losses discarded was not recorded.' }] : [];
}

function lossLines({ atNs, node, discarded, omitted }: PowerLoss): string[] {
  const subject = `${seconds(atNs).padStart(9)}  ${node}`;
  if (discarded === undefined) return [`${subject} lost its unsynced writes, which this environment does not list`];
  if (discarded.length === 0) return [`${subject} lost no file operation`];
  const items = [...discarded, ...(omitted > 0 ? [`and ${omitted} more`] : [])];
  return [`${subject} lost:`, ...items.map((item) => ' '.repeat(13) + item)];
}

function describeData({ environment }: RunRecord, data: KeptData | undefined): string {
  if (data === undefined)
    return 'None were kept, because an older version of faultline ran the test, or violation.json is missing.';
  const { directories, limitBytes, problem } = data;
  const listed = (wanted: boolean): string =>
    directories
      .filter(({ isKept }) => isKept === wanted)
      .map(({ node, bytes }) => `${node} (${bytes === 0 ? 'empty' : size(bytes)})`)
      .join(', ');
  const kept = listed(true);
  const dropped = listed(false);
  const sentences = [
    kept && `Kept on the machine that ran the test, as they were after the nodes had stopped: ${kept}.`,
    dropped && `Not kept, because the limit for a run is ${size(limitBytes)}: ${dropped}.`,
    problem && `Not kept because of an error: ${problem}.`,
  ].filter(Boolean);
  if (sentences.length > 0) return sentences.join(' ');
  if (limitBytes === 0) return 'None were kept, because FAULTLINE_KEEP_DATA_MB was 0.';
  return `None were kept: faultline keeps only the data directories of local processes and of its own containers, and the volumes of a Compose project that it started. The environment was ${environment}.`;
}

const size = (bytes: number): string =>
  bytes > 0 && bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${Math.round(bytes / 1e6)} MB`;

function repeatParts({ command }: RunRecord, replay: Report['replay'], { reproduction }: IssueFacts): Part[] {
  const rate =
    reproduction === undefined
      ? 'How often it reproduces has not been measured.'
      : [
          `It reproduced in ${reproduction.failed} of ${reproduction.replays} replays.`,
          ...(reproduction.cause ? describeCause({ ...reproduction.cause, excludable: [] }, reproduction) : []),
        ].join(' ');
  const lines = [
    ...(replay === undefined
      ? []
      : ["# the same operations and faults, from the run's schedule.json", shellCommand([...replay, '--times', '10'])]),
    // The command of a replay names the run that it came from.
    ...(command.length === 0 || (replay !== undefined && command[2] === 'replay')
      ? []
      : ['# a new run with the same settings and seed', shellCommand(command)]),
  ];
  return [{ prose: rate }, { code: lines.join('\n'), language: 'sh' }];
}
