/** Tells what the conflicting statements did, in their order. It claims nothing about the application's reasons. */
import { formatList } from '../../../../diagnosis/grammar.ts';
import { type Action, actionsOf, affects, hasEffect, isRecomputed, rowCountOf } from './actions.ts';
import { type Conflict, columnOf } from './conflict.ts';
import { actorOf, type Scene, workName } from './scene.ts';
import type { Wording } from './wording.ts';

const maxTold = 6;

export function causeOf(scene: Scene, conflict: Conflict, wording: Wording): string | undefined {
  if (scene.outcome.faulted !== undefined) return faultStory(scene, conflict, wording);
  return (
    deadlockStory(scene, conflict, wording) ??
    sharedStory(scene, conflict, wording) ??
    sequence(scene, conflict, wording)
  );
}

function everyone({ outcome, names }: Scene, lanes: readonly number[]): string | undefined {
  const { length } = outcome.responses;
  if (lanes.length === length && lanes.every((lane) => lane < length))
    return length === 2 ? 'both requests' : `all ${length} requests`;
  const name = names[lanes[0]!];
  return lanes.every((lane) => names[lane] === name)
    ? `${lanes.length === 2 ? 'two' : lanes.length} runs of the ${workName(name!)}`
    : undefined;
}

/** For lanes that each read the same, and then wrote. */
function sharedStory(scene: Scene, { reads, writes }: Conflict, wording: Wording): string | undefined {
  if (writes.length < 2) return undefined;
  const seen = writes.flatMap(
    (write) => reads.find(({ lane, line }) => lane === write.lane && line < write.line) ?? [],
  );
  const phrasesOf = (actions: readonly Action[]): string[] => [...new Set(actions.map((one) => wording.phrase(one)))];
  const read = phrasesOf(seen);
  const written = phrasesOf(writes);
  const who = everyone(
    scene,
    writes.map(({ lane }) => lane),
  );
  // Shortened or hidden values may only look the same.
  const isExact = (phrases: readonly string[]): boolean => phrases.length === 1 && !/…|\*\*\*/.test(phrases[0]!);
  if (who === undefined || seen.length < writes.length || !isExact(read)) return undefined;
  if (isExact(written))
    return `${who} ${read[0]}, and ${writes.length === 2 ? 'both' : 'all'} ${seen[0]!.target === writes[0]!.target ? withoutRepetition(written[0]!, read[0]!) : written[0]}`;
  return `${who} ${read[0]}; ${told(scene, writes, (one) => wording.phrase(one))}`;
}

function withoutRepetition(write: string, read: string): string {
  const [, column] = /^read (`[^`]+`) = [^(]*$/.exec(read) ?? [];
  if (column !== undefined) return write.replace(column, 'it');
  return write === read.replace('found no matching row in', 'inserted a row into') ? 'inserted one' : write;
}

function deadlockStory(scene: Scene, { shown }: Conflict, wording: Wording): string | undefined {
  const lanes = [
    ...Map.groupBy(
      shown.toSorted((a, b) => a.line - b.line),
      ({ lane }) => lane,
    ).values(),
  ];
  const isDeadlock = shown.some(({ reply }) => reply?.isError && /deadlock/i.test(reply.summary));
  if (!isDeadlock || lanes.length < 2 || !lanes.every((own) => own.length === 2 && own[0]!.kind !== 'read'))
    return undefined;
  return lanes
    .map(
      ([held, awaited]) =>
        `${actorOf(scene, held!.lane)} held ${wording.place(held!)} and needed ${wording.place(awaited!)}`,
    )
    .join(', while ');
}

function sequence(scene: Scene, { shown, reads, writes, columns }: Conflict, wording: Wording): string | undefined {
  const telling = shown.filter((one) => !one.isWrite || rowCountOf(one) !== 0 || writes.includes(one));
  const actions = telling.length <= maxTold ? telling : [...new Set([...writes, ...reads])].slice(0, maxTold);
  if (actions.length === 0) return undefined;
  return told(scene, actions, (action) => {
    const isInput = !action.isWrite || rowCountOf(action) === 0 || isRecomputed(action, columnOf(action, columns));
    const open = shown.find(
      (write) =>
        affects(write, action) &&
        write.line < action.line &&
        write.end?.isRollback === false &&
        write.end.line > action.line,
    );
    if (!isInput || open === undefined) return wording.phrase(action);
    return `${wording.phrase(action)}${action.repliedAt > action.line ? ', starting' : ''} before ${actorOf(scene, open.lane)} had committed`;
  });
}

function told(scene: Scene, actions: readonly Action[], phrase: (action: Action) => string): string {
  const turns: Action[][] = [];
  for (const action of actions.toSorted((a, b) => a.repliedAt - b.repliedAt)) {
    if (turns.at(-1)?.[0]?.lane !== action.lane) turns.push([]);
    turns.at(-1)!.push(action);
  }
  return turns.map((turn) => `${actorOf(scene, turn[0]!.lane)} ${formatList(turn.map(phrase))}`).join(', then ');
}

function faultStory(scene: Scene, { writes, shown }: Conflict, wording: Wording): string {
  const { evidence, outcome, moves, usual } = scene;
  const lane = outcome.faulted!;
  const at = evidence.lines.findIndex(({ kind }) => kind === 'fault');
  const fault = evidence.lines[at]?.text.includes('is killed')
    ? 'its process was killed'
    : 'its connection broke before a reply arrived';
  const isDone = (one: Action): boolean =>
    one.lane === lane && one.line < at && hasEffect(one) && (!one.isInTransaction || one.end !== undefined);
  const done = writes.find(isDone) ?? shown.findLast(isDone);
  const hasResponded =
    evidence.lines.slice(0, at).some(({ kind, request }) => kind === 'response' && request === lane) &&
    lane < outcome.responses.length;
  const start = `${actorOf(scene, lane)} ${done ? wording.phrase(done) : hasResponded ? 'responded' : 'started'}, then ${fault}`;
  const again = writes.find(
    (one) =>
      one.lane === lane &&
      one.line > at &&
      one.shape === done?.shape &&
      wording.place(one) === wording.place(done) &&
      hasEffect(one),
  );
  const sent = Map.groupBy(
    moves.filter((move) => move.lane === lane),
    ({ shape }) => shape,
  );
  const expected = actionsOf(usual[0] ?? []).filter((one) => one.lane === lane && hasEffect(one));
  const missing = expected.find(({ shape }) => sent.get(shape)?.pop() === undefined);
  if (again !== undefined)
    return `${start}, and then it ${wording.phrase(again)}${wording.phrase(again) === wording.phrase(done!) ? ' again' : ''}`;
  const isClear =
    missing !== undefined && usual.length === 1 && (!done || wording.phrase(missing) !== wording.phrase(done));
  return isClear ? `${start}, and it never ${wording.phrase(missing)}` : start;
}
