import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { count, counted, seconds } from '../../../support/format.ts';
import type { NodeLog } from '../../data/inspection.ts';
import { lowerBound } from '../../data/operations.ts';
import { Scroll } from '../scroll.tsx';
import { defaultState, hashOf } from './link.ts';
import { goTo, keepPlace, useTimelineState } from './state.ts';

interface LogsProps {
  readonly logs: readonly NodeLog[];
  /** The selected interval. */
  readonly fromNs: number;
  readonly toNs: number;
}

/** This many lines are rendered on each side of the moment. */
const pageLines = 150;
/** While the view moves, the lines are rendered only after it has rested this long. */
const debounceMs = 60;
const aroundNs = 250e6;
const untimed = Number.MAX_SAFE_INTEGER;

/** The logs of all nodes in the order of their arrival, scrolled to the selection. */
export function Logs({ logs, fromNs, toNs }: LogsProps) {
  const node = useTimelineState((place) => place.log);
  const words = useTimelineState((place) => place.words);
  const [shown, setShown] = useState({ fromNs, toNs, offset: 0 });
  const list = useRef<HTMLOListElement>(null);
  const all = useMemo(() => merged(logs), [logs]);
  const lines = useMemo(() => {
    const matches = matcherOf(words ?? '');
    return all.filter(({ log, text }) => (node === undefined || log.node === node) && matches(text));
  }, [all, node, words]);
  const times = useMemo(() => Float64Array.from(lines, ({ atNs }) => atNs), [lines]);
  useLayoutEffect(() => {
    const timer = setTimeout(() => setShown({ fromNs, toNs, offset: 0 }), debounceMs);
    return () => clearTimeout(timer);
  }, [fromNs, toNs, lines]);

  const next = lowerBound(times, shown.fromNs);
  const middle = Math.max(0, Math.min(lines.length - 1, next + shown.offset));
  const first = Math.max(0, middle - pageLines);
  const linkToLine = (atNs: number): string =>
    hashOf({ ...defaultState, fromNs: Math.max(0, atNs - aroundNs), toNs: atNs + aroundNs, log: node, words });
  const items = useMemo(
    () =>
      lines.slice(first, middle + pageLines).map(({ log, number, atNs, text }, at) => {
        const isDuring = atNs >= shown.fromNs && atNs - log.precisionNs <= shown.toNs;
        return (
          <li key={`${log.node} ${number}`} class={`${isDuring ? 'during' : ''} ${first + at === next ? 'next' : ''}`}>
            {atNs === untimed ? <span>no time</span> : <a href={linkToLine(atNs)}>{seconds(atNs)}</a>}
            <span>{`${log.node}:${number}`}</span>
            <span>{text}</span>
          </li>
        );
      }),
    [lines, shown],
  );
  useLayoutEffect(() => {
    const box = list.current!.parentElement!;
    const line = list.current!.children[middle - first] as HTMLElement | undefined;
    box.scrollTop = (line?.offsetTop ?? 0) - box.clientHeight / 2;
  }, [items]);
  const move = (by: number): void => setShown({ ...shown, offset: shown.offset + by });

  return (
    <div class="logs">
      <div class="tools">
        <h3>Logs</h3>
        <select
          aria-label="Log of"
          value={node ?? ''}
          onChange={(event) => goTo({ log: event.currentTarget.value || undefined })}
        >
          <option value="">all nodes</option>
          {logs.map((log) => (
            <option key={log.node} value={log.node}>
              {log.node}
            </option>
          ))}
        </select>
        <input
          type="text"
          aria-label="Filter the logs"
          placeholder="words to find, -words to hide"
          value={words ?? ''}
          onInput={(event) => goTo({ words: event.currentTarget.value || undefined })}
        />
        <small>{counted(lines.length, 'line')}</small>
        <button type="button" disabled={first === 0} onClick={() => move(-pageLines)}>
          earlier
        </button>
        <button type="button" disabled={middle + pageLines >= lines.length} onClick={() => move(pageLines)}>
          later
        </button>
      </div>
      <Scroll label="Log lines">
        <ol ref={list}>{items}</ol>
      </Scroll>
      <Limits logs={logs} />
    </div>
  );
}

const merged = (logs: readonly NodeLog[]) =>
  logs
    .flatMap((log) => log.lines.map(({ number, atNs = untimed, text }) => ({ log, number, atNs, text })))
    .sort((a, b) => a.atNs - b.atNs);

function matcherOf(search: string): (text: string) => boolean {
  const words = search.toLowerCase().match(/\S+/g) ?? [];
  return (text) =>
    words.every((word) =>
      /^-./.test(word) ? !text.toLowerCase().includes(word.slice(1)) : text.toLowerCase().includes(word),
    );
}

function Limits({ logs }: Pick<LogsProps, 'logs'>) {
  return (
    <p class="hint">
      {logs.map(({ node, total, lines, clock }) => (
        <span key={node}>
          <a href={`./${encodeURIComponent(node)}.log`} onClick={keepPlace}>
            {node}.log
          </a>
          {lines.length < total && ` (${count(total - lines.length)} of ${count(total)} lines are left out)`}
          {clock === 'node' && ' (times by its own clock)'}{' '}
        </span>
      ))}
    </p>
  );
}
