import type { MessageFate } from '../../../store/message-journal.ts';
import { duration } from '../../../support/format.ts';
import type { Message } from '../../data/messages.ts';
import type { FaultRow } from '../timeline/fault-rows.ts';
import { KeysHelp } from '../timeline/help.tsx';
import { linkToTime } from '../timeline/link.ts';

export const preciseSeconds = (ns: number): string => `${(ns / 1e9).toFixed(6)} s`;

const fateTexts: Readonly<Record<MessageFate, string>> = {
  delivered: 'delivered',
  cut: 'cut: dropped by a partition',
  lost: 'lost: dropped by a lossy link',
  down: 'down: its receiver was not running',
  'in-flight': 'in flight when the run ended',
};

/** The time around a message that its link to the timeline shows. */
const marginNs = 250e6;

interface DetailsProps {
  readonly list: readonly Message[];
  readonly at: number;
  readonly faultRows: readonly FaultRow[];
  readonly reveal: (at: number) => void;
}

export function Details({ list, at, faultRows, reveal }: DetailsProps) {
  const { src, dest, type, fate, sentNs, endNs, text, request } = list[at]!;
  const related = { request, reply: list.findIndex((other) => other.request === at) };
  const faults = faultRows
    .filter(({ name, isNode }) => !isNode || name === src || name === dest)
    .flatMap(({ name, bars }) =>
      bars.filter(({ fromNs, toNs }) => fromNs <= endNs && toNs >= sentNs).map((bar) => `${name}: ${bar.text}`),
    );
  return (
    <>
      <h3>
        {type} from {src} to {dest}
      </h3>
      <dl>
        <dt>fate</dt>
        <dd>{fateTexts[fate]}</dd>
        <dt>sent</dt>
        <dd>{preciseSeconds(sentNs)}</dd>
        <dt>ended</dt>
        <dd>
          {preciseSeconds(endNs)}, after {duration(endNs - sentNs)}
        </dd>
        {faults.length > 0 && <dt>faults</dt>}
        {faults.length > 0 && <dd>{faults.join('; ')}</dd>}
      </dl>
      <pre>{text}</pre>
      <p class="tools">
        {Object.entries(related).map(
          ([name, other]) =>
            other >= 0 && (
              <button key={name} type="button" onClick={() => reveal(other)}>
                go to its {name}
              </button>
            ),
        )}
        <a href={linkToTime(Math.max(0, sentNs - marginNs), endNs + marginNs)}>show in the timeline</a>
      </p>
    </>
  );
}

export function Help() {
  return (
    <>
      <h3>Select a message to see its text</h3>
      <p>
        Time runs downwards, one row per event, so distances are not durations. Drag to pan. To zoom, click the diagram
        and scroll, scroll with Ctrl held, or pinch.
      </p>
      <KeysHelp
        keys={[
          ['↑ ↓ ← →', 'pan'],
          ['+ −', 'zoom'],
          ['0', 'all messages'],
          ['p n', 'previous and next message'],
          ['v', 'return to the first view'],
          ['Esc', 'clear the selection'],
        ]}
      />
    </>
  );
}
