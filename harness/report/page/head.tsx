import { describeExpected } from '../../diagnosis/expected-violation.ts';
import { isSuspect } from '../../store/doubts.ts';
import type { UnusualResponse, VerdictRecord } from '../../store/run-record.ts';
import { counted } from '../../support/format.ts';
import { describeFaults } from '../data/faults.ts';
import { recordOf } from '../data/fields.ts';
import { checkersOf, describeSuccesses, describeWorkloads } from '../data/header.ts';
import type { Report } from '../data/report.ts';
import { doubtMeanings, undecidedReasonsOf } from '../data/undecided.ts';
import { describeUnusualResponse, unusualResponseQuestion } from '../data/unusual-responses.ts';
import { mergedNotes, notesOf, overloadOf } from '../data/warnings.ts';
import { Buttons } from './first-screen/buttons.tsx';
import { OtherFailures } from './first-screen/other-failures.tsx';
import { subjectLine } from './first-screen/subject.ts';
import { Violation } from './first-screen/violation.tsx';

/** The verdict, headline and summary sentence. */
export function Head({ report }: { readonly report: Report }) {
  const { verdict, problems } = report;
  const kind = verdict?.verdict ?? (report.isRunning ? 'running' : 'interrupted');
  const diagnosis = verdict?.diagnosis;
  const overload = verdict && overloadOf(verdict, report.run);
  const notes = verdict === undefined ? [] : mergedNotes(notesOf(verdict));
  // The story of a violation comes before the notes.
  const remarks = [...problems, ...(diagnosis === undefined ? notes : [])];
  return (
    <>
      <header class={`banner ${kind}`}>
        <p class="subject">
          <strong>{kind}</strong> · {subjectLine(report)}
          {kind !== 'pass' && ` · ${describeSuccesses(report.counts)}`}
        </p>
        <h1>{diagnosis?.headline ?? headlineOf(report)}</h1>
        {kind !== 'undecided' && <p class="sentence">{diagnosis?.sentence ?? sentenceOf(report)}</p>}
        {diagnosis?.expected !== undefined && <p class="sentence">{describeExpected(diagnosis.expected)}</p>}
        {report.levels?.map((levels) => (
          <p key={levels} class="sentence">
            {levels}
          </p>
        ))}
        {report.run?.companions !== undefined && (
          <p class="sentence">{`In the same cluster: ${describeWorkloads(report.run.companions)}.`}</p>
        )}
        {kind === 'undecided' && <UndecidedDetails report={report} />}
        {overload !== undefined && <p class="sentence problems">{`Warning: ${overload.what}. ${overload.advice}`}</p>}
        {diagnosis !== undefined && <Buttons report={report} diagnosis={diagnosis} />}
        {remarks.length > 0 && (
          <ul class="problems">
            {remarks.map((problem) => (
              <li key={problem}>{problem}</li>
            ))}
          </ul>
        )}
      </header>
      {verdict?.unusualAnswers?.map((unusual) => (
        <UnusualResponseNotice key={unusual.answer} unusual={unusual} />
      ))}
      {diagnosis?.crashTrace !== undefined && (
        <section class="card" aria-labelledby="crash">
          <h2 id="crash">The crash</h2>
          <pre class="crash-trace">{diagnosis.crashTrace.join('\n')}</pre>
        </section>
      )}
      {diagnosis !== undefined && <Violation report={report} diagnosis={diagnosis} />}
      {diagnosis !== undefined && <OtherFailures report={report} diagnosis={diagnosis} />}
      {diagnosis !== undefined && notes.length > 0 && (
        <details class="notes">
          <summary>{counted(notes.length, 'note')} on this run</summary>
          <ul>
            {notes.map((note) => (
              <li key={note}>{note}</li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
}

function UnusualResponseNotice({ unusual }: { readonly unusual: UnusualResponse }) {
  const { answer, usual } = unusual;
  return (
    <section class="doubt" aria-label={unusualResponseQuestion}>
      <h2>{unusualResponseQuestion}</h2>
      <p>{describeUnusualResponse(unusual)}</p>
      <dl>
        <dt>This response</dt>
        <dd>
          <code>{answer}</code>
        </dd>
        <dt>Typical response</dt>
        <dd>
          <code>{usual}</code>
        </dd>
      </dl>
    </section>
  );
}

function headlineOf({ verdict, isRunning }: Report): string {
  switch (verdict?.verdict) {
    case undefined:
      return isRunning ? 'The run is in progress; reload to see more' : 'The run ended before it was checked';
    case 'pass':
      return 'No violation found';
    case 'undecided':
      return verdict.doubts.some(isSuspect)
        ? 'The system looked wrong, but the run has no proof'
        : 'Neither a violation nor a pass is proven';
    case 'violation':
      return 'A violation was found';
  }
}

function sentenceOf({ verdict, run, counts }: Report): string {
  if (verdict === undefined) return 'This report shows the data recorded so far.';
  if (verdict.verdict !== 'pass') return verdict.why;
  const faults = describeFaults({ run, verdict });
  const underFaults = faults === undefined ? '' : `, under ${faults}`;
  return `${describeSuccesses(counts)}, verified by ${counted(checkersOf(verdict, run).length, 'checker')}${underFaults}.${describeFeed(verdict)}`;
}

function describeFeed({ findings }: VerdictRecord): string {
  const { subscriptions, events } = recordOf(findings.find(({ checker }) => checker === 'watch')?.details);
  if (typeof subscriptions !== 'number' || typeof events !== 'number') return '';
  return ` ${counted(subscriptions, 'subscription')} delivered ${counted(events, 'event')}.`;
}

function UndecidedDetails({ report }: { readonly report: Report }) {
  const { missing, advice } = undecidedReasonsOf(report, report.run?.crash);
  const [first] = report.verdict === undefined ? [] : report.verdict.doubts;
  return (
    <div class="open-questions">
      <p>
        {first === undefined || first.class === 'thin'
          ? 'Missing evidence:'
          : `Doubts (${first.class}: ${doubtMeanings[first.class]}):`}
      </p>
      <ul>
        {missing.map((what) => (
          <li key={what}>{what}</li>
        ))}
      </ul>
      {first?.story !== undefined && <pre>{first.story.join('\n')}</pre>}
      {advice.map((line) => (
        <p key={line}>{line}</p>
      ))}
    </div>
  );
}
