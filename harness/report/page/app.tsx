import { availabilityTable } from '../data/availability.ts';
import type { Report } from '../data/report.ts';
import { Availability } from './availability.tsx';
import { Charts } from './charts.tsx';
import { FairTest } from './fair-test.tsx';
import { Feed } from './feed.tsx';
import { Figures } from './figures.tsx';
import { Findings } from './findings.tsx';
import { Head } from './head.tsx';
import { Invariants } from './invariants.tsx';
import { Linearization } from './linearization.tsx';
import { Measurements } from './measurements.tsx';
import { MessageSection } from './messages/messages.tsx';
import { NextSteps } from './next-steps.tsx';
import { SkippedFaults } from './skipped-faults.tsx';
import { Timeline } from './timeline/timeline.tsx';

/** For a failure, the next steps come first; for a pass, the evidence that the test was meaningful. */
export function App({ report }: { readonly report: Report }) {
  const isPass = report.verdict?.verdict === 'pass';
  const availability = report.verdict?.availability;
  const skipped = <SkippedFaults skipped={report.run?.skippedFaults} />;
  return (
    <>
      <Head report={report} />
      <Invariants report={report} />
      <Feed views={report.feeds ?? []} />
      {isPass ? <FairTest report={report} /> : <NextSteps report={report} />}
      {isPass && skipped}
      <Availability table={availability && availabilityTable([availability])} />
      <Figures report={report} />
      {report.total + report.logs.length > 0 && <Timeline report={report} />}
      <MessageSection report={report} />
      {report.total > 0 && <Charts report={report} />}
      <Findings report={report} />
      <Linearization report={report} />
      {isPass ? <NextSteps report={report} /> : <FairTest report={report} />}
      {!isPass && skipped}
      <Measurements report={report} />
    </>
  );
}
