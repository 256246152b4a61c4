import { useMemo, useState } from 'preact/hooks';
import { isClientName } from '../../../store/message-journal.ts';
import { count, counted } from '../../../support/format.ts';
import type { Messages } from '../../data/messages.ts';
import type { Report } from '../../data/report.ts';
import {
  inLaneOrder,
  laneOf,
  type MessageFilter,
  matching,
  noFilter,
  positionOf,
  type Sequence,
  sequenceOf,
} from '../../data/sequence.ts';
import { faultRowsOf } from '../timeline/fault-rows.ts';
import { currentState } from '../timeline/state.ts';
import { viewOf } from '../timeline/time-range.ts';
import { type Actions, Canvas } from './canvas.tsx';
import { Details, Help } from './details.tsx';
import { maxArrows } from './draw.ts';
import { Filters } from './filters.tsx';
import { Legend } from './legend.tsx';
import { type Diagram, headerHeight, type Steps, stepHeight } from './scene.ts';
import { Table } from './table.tsx';

/** The number of steps that fill the canvas at their normal height. */
const pageSteps = 26;
const minSteps = 10;
/** Up to these numbers, idle nodes and single clients have their own lanes. */
const maxIdleNodes = 9;
const maxClientLanes = 4;

interface State {
  readonly filter: MessageFilter;
  readonly sequence: Sequence;
  readonly steps: Steps;
  readonly selected: number | undefined;
}

/** Fits a range of steps inside a sequence. */
function clamped({ from, to }: Steps, { stepNs }: Sequence): Steps {
  const size = Math.max(minSteps, Math.min(to - from, stepNs.length + 1));
  const start = Math.max(0, Math.min((from + to - size) / 2, stepNs.length + 1 - size));
  return { from: start, to: start + size };
}

const pageAround = (step: number): Steps => ({ from: step - pageSteps / 3, to: step + (2 * pageSteps) / 3 });

/** The message diagram with its filters, details and table. */
export function Explorer({ report, messages }: { readonly report: Report; readonly messages: Messages }) {
  const { list, focus, gaps } = messages;
  const stateOf = (filter: MessageFilter, place: (sequence: Sequence) => Steps, selected?: number): State => {
    const sequence = sequenceOf(list, matching(messages, filter));
    return { filter, sequence, steps: clamped(place(sequence), sequence), selected };
  };
  const whole = ({ stepNs }: Sequence): Steps => ({ from: 0, to: stepNs.length + 1 });
  const first = (): State =>
    focus.length > 0 ? stateOf({ ...noFilter, onlyFocus: true }, whole) : stateOf(noFilter, () => pageAround(0));
  const [state, setState] = useState(first);
  const { filter, sequence, steps, selected } = state;
  const [chosenFolding, setFolding] = useState<boolean>();

  const participants = useMemo(
    () => [...new Set(sequence.arrows.flatMap(({ message }) => [message.src, message.dest]))],
    [sequence],
  );
  const foldsClients = chosenFolding ?? participants.filter(isClientName).length > maxClientLanes;
  const faultRows = useMemo(() => faultRowsOf(report), [report]);
  const diagram = useMemo((): Diagram => {
    const nodes = report.run?.nodes ?? [];
    const names = [...participants, ...(nodes.length <= maxIdleNodes ? nodes : [])];
    return {
      sequence,
      steps,
      selected,
      foldsClients,
      faultRows,
      lanes: inLaneOrder(names.map((name) => laneOf(name, foldsClients))),
      visible: sequence.arrows.filter(({ fromStep, toStep }) => toStep + 1 > steps.from && fromStep < steps.to),
      gaps: filter.onlyFocus ? [] : gaps,
      focus: new Set(focus),
    };
  }, [state, foldsClients]);

  const show = (wanted: Steps): void => setState({ ...state, steps: clamped(wanted, sequence) });
  /** Keeps the selected message in view, or else the time at the top. */
  const applyFilter = (next: MessageFilter, kept = selected): void => {
    const place = (changed: Sequence): Steps => {
      const arrow = changed.arrows.find(({ at }) => at === kept);
      const from = positionOf(changed, sequence.stepNs[Math.floor(steps.from)] ?? 0);
      if (next.onlyFocus) return whole(changed);
      return arrow === undefined ? { from, to: from + pageSteps } : pageAround(arrow.fromStep);
    };
    setState(stateOf(next, place, kept));
  };
  /** Selects a message and brings it into view, clearing the filters if they hide it. */
  const reveal = (at: number): void => {
    const step = sequence.arrows.find((arrow) => arrow.at === at)?.fromStep;
    if (step === undefined) applyFilter(noFilter, at);
    else if (step >= steps.from && step + 1 <= steps.to) setState({ ...state, selected: at });
    else setState({ ...state, selected: at, steps: clamped(pageAround(step), sequence) });
  };
  const actions: Actions = {
    show,
    showAll: () => setState(stateOf(noFilter, whole, selected)),
    showViolation: () => setState(first()),
    select: (at) => setState({ ...state, selected: at }),
    step: (by) => {
      const now = sequence.arrows.findIndex(({ at }) => at === selected);
      const next = now === -1 ? diagram.visible[0] : sequence.arrows[now + by];
      if (next !== undefined) reveal(next.at);
    },
  };
  const showTimelineRange = (): void => {
    const { fromNs, toNs } = viewOf(currentState(), report.endNs);
    const place = (all: Sequence): Steps => ({ from: positionOf(all, fromNs), to: positionOf(all, toNs + 1) });
    setState(stateOf({ ...filter, onlyFocus: false }, place, selected));
  };
  /** Moves each edge of the view by a fraction of its size. */
  const move = (top: number, bottom: number) => () => {
    const size = steps.to - steps.from;
    show({ from: steps.from + top * size, to: steps.to + bottom * size });
  };
  const buttons = {
    'zoom in': move(0.25, -0.25),
    'zoom out': move(-0.5, 0.5),
    earlier: move(-0.8, -0.8),
    later: move(0.8, 0.8),
    "timeline's range": showTimelineRange,
    'all messages': actions.showAll,
  };

  const height = headerHeight + stepHeight * Math.max(minSteps, Math.min(pageSteps, sequence.stepNs.length + 1));
  return (
    <>
      <Filters {...{ messages, filter, foldsClients, setFolding }} setFilter={applyFilter} />
      <div class="tools">
        {Object.entries(buttons).map(([name, onClick]) => (
          <button key={name} type="button" onClick={onClick}>
            {name}
          </button>
        ))}
        {focus.length > 0 && (
          <button type="button" class="to-violation" onClick={actions.showViolation}>
            messages of the violation
          </button>
        )}
        <output class="hint">
          {count(sequence.arrows.length)} of {counted(list.length, 'message')} match the filters
          {diagram.visible.length > maxArrows && '; a sample is drawn'}
        </output>
      </div>
      <div class="explorer">
        <div>
          <Canvas diagram={diagram} height={height} actions={actions} />
          <Legend faultRows={faultRows} />
        </div>
        <aside class="details" aria-live="polite" aria-label="Selected message">
          {selected === undefined ? <Help /> : <Details {...{ list, faultRows, reveal }} at={selected} />}
        </aside>
      </div>
      <Table arrows={diagram.visible} reveal={reveal} />
    </>
  );
}
