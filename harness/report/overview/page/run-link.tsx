import type { ComponentChildren } from 'preact';
import { useContext } from 'preact/hooks';
import { counted } from '../../../support/format.ts';
import { type RunDot, stateOf } from '../overview.ts';
import { isFailure, seedOrRaces } from '../summaries.ts';
import { reportOf, Store } from './state.ts';

/** A verdict marker that links to the run's report. Both colour and shape encode the verdict. */
export function Dot({ run }: { readonly run: RunDot }) {
  const report = reportOf(useContext(Store).base, run);
  const accepted = run.accepted && `accepted ${run.accepted.join(', ')}`;
  const label = [`${stateOf(run)}, ${seedOrRaces(run)}`, run.headline, accepted].filter(Boolean).join(': ');
  const attributes = { class: `run-dot ${stateOf(run)}`, title: label, 'aria-label': label };
  // Hundreds of passes would obstruct keyboard navigation. They remain reachable in the run list.
  const focus = isFailure(run) ? {} : { tabIndex: -1 };
  return report === undefined ? <span role="img" {...attributes} /> : <a href={report} {...attributes} {...focus} />;
}

interface RunLinkProps {
  readonly run: Pick<RunDot, 'id' | 'missing'>;
  readonly children: ComponentChildren;
}

export function RunLink({ run, children }: RunLinkProps) {
  const report = reportOf(useContext(Store).base, run);
  return report === undefined ? <span>{children}</span> : <a href={report}>{children}</a>;
}

export const describeRun = (run: RunDot): string =>
  [
    seedOrRaces(run),
    ...(run.races ? [] : [counted(run.operations, 'operation')]),
    ...(run.bugs.length === 0 ? [] : [`planted bug ${run.bugs.join(', ')}`]),
  ].join(' · ');
