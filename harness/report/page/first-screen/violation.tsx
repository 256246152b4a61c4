import type { Diagnosis } from '../../../store/diagnosis.ts';
import type { Reproduction } from '../../../store/reproduction.ts';
import { describeCause } from '../../data/cause.ts';
import { describeChoice } from '../../data/invariants.ts';
import type { Report } from '../../data/report.ts';
import { OffendingRows } from '../invariants.tsx';
import { Transactions } from '../transactions.tsx';
import { Network } from './network.tsx';
import { Picture } from './picture.tsx';
import { Story } from './story.tsx';
import { anomalyIn, isOneOfMany, namesIn, subjectOf } from './subject.ts';

export interface ViolationProps {
  readonly report: Report;
  readonly diagnosis: Diagnosis;
}

/** Shows the checkers' messages for a violation that has no story. */
function Findings({ report }: Pick<ViolationProps, 'report'>) {
  const found = (report.verdict?.findings ?? []).filter(({ verdict }) => verdict === 'violation');
  return (
    <section class="card" aria-labelledby="story">
      <h2 id="story">What happened</h2>
      {found.map(({ checker, why }) => (
        <p key={checker} class="prose">
          {why}
        </p>
      ))}
    </section>
  );
}

/** Shows on one screen what failed, where, when and under which fault. */
export function Violation({ report, diagnosis }: ViolationProps) {
  const { headline, sentence, story, invariant } = diagnosis;
  if (story.length === 0) return <Findings report={report} />;
  const subject = subjectOf(report, diagnosis);
  const anomaly = anomalyIn(report);
  const picture = <Picture subject={subject} label={`${headline}. ${sentence}`} />;
  return (
    <section class="card" aria-labelledby="story">
      {invariant === undefined ? picture : <OffendingRows invariant={invariant} />}
      <div class="told">
        <div>
          <h2 id="story">{titleOf(diagnosis)}</h2>
          <Story lines={story} names={namesIn(anomaly)} progressTestNs={report.progressTestNs} />
          <Cause reproduction={report.issue?.reproduction} />
        </div>
        {anomaly !== undefined && <Transactions anomaly={anomaly} />}
      </div>
      {report.reachability !== undefined && <Network {...report.reachability} />}
      {invariant !== undefined && diagnosis.operations.length > 0 && picture}
    </section>
  );
}

/** Only for a shrunk run. */
function Cause({ reproduction }: { readonly reproduction: Reproduction | undefined }) {
  if (reproduction?.cause === undefined) return null;
  return (
    <div class="needs">
      <h2>What it needs</h2>
      <ul>
        {describeCause(reproduction.cause, reproduction).map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </div>
  );
}

function titleOf(diagnosis: Diagnosis): string {
  if (diagnosis.invariant !== undefined) return describeChoice(diagnosis, diagnosis.invariant);
  return isOneOfMany(diagnosis) ? 'One example' : 'What happened';
}
