import { useEffect, useRef, useState } from 'preact/hooks';
import { counted } from '../../../support/format.ts';
import { type Inspection, unpackInspection } from '../../data/inspection.ts';
import type { Operations } from '../../data/operations.ts';
import type { Report } from '../../data/report.ts';
import { afterFirstScreen, allOperations } from '../all-operations.ts';
import { readEmbeddedData } from '../embedded.ts';
import { Explorer } from './explorer.tsx';
import { Moment } from './moment.tsx';
import { arrivedByLink, isInUrl, subscribe } from './state.ts';
import './timeline.css';

/**
 * The timeline of all operations. They are unpacked after the first screen; until then a placeholder reserves the
 * space.
 */
export function Timeline({ report }: { readonly report: Report }) {
  const [data, setData] = useState<[Operations, Inspection]>();
  const [problem, setProblem] = useState('');
  const section = useRef<HTMLElement>(null);

  useEffect(() => {
    const inspection = afterFirstScreen()
      .then(() => readEmbeddedData('inspection'))
      .then(unpackInspection);
    Promise.all([allOperations(), inspection]).then(setData, (error: unknown) => setProblem(String(error)));
  }, []);
  useEffect(() => {
    const arrive = (): void => {
      if (arrivedByLink()) section.current!.scrollIntoView();
    };
    arrive();
    return subscribe(arrive);
  }, []);
  // After a reload or Back, the browser cannot restore the position, because the page is still empty by then.
  useEffect(() => {
    if (data !== undefined && isInUrl()) section.current!.scrollIntoView();
  }, [data]);

  return (
    <section ref={section} id="timeline" class="timeline" aria-labelledby="timeline-title">
      <h2 id="timeline-title">Timeline</h2>
      {problem !== '' && <p class="problems">The operations cannot be shown: {problem}</p>}
      {data === undefined ? (
        problem === '' && (
          <p class="unpacking" role="status">
            Unpacking {counted(report.total, 'operation')} …
          </p>
        )
      ) : (
        <>
          {report.total > 0 && <Explorer report={report} operations={data[0]} inspection={data[1]} />}
          <Moment report={report} operations={data[0]} inspection={data[1]} />
        </>
      )}
    </section>
  );
}
