/** Runs with known faults and known wrong operations. Actions are recorded one by one, as on real processes. */
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import { simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { integer, pick, randomFrom } from '../../../../harness/support/random.ts';
import type { Action, DirectedLink } from '../../../../nemesis/actions/action.ts';
import type { Truth } from './oracle.ts';

type Random = ReturnType<typeof randomFrom>;
type Run = Omit<Truth, 'wrong'>;
type Unnumbered = Omit<HistoryEvent, 'index'>;

export interface FailedRun extends Truth {
  readonly object: 'register' | 'set';
}

/** Every nth seed takes its faults and operations from the simulator, which is slower. */
const simulatedEvery = 10;
const nemeses = [
  ...['partition', 'figure-8', 'kill,pause', 'stale-leader', 'partition:one-way,kill'],
  ...['link,slow-disk', 'clock,kill', 'partition,pause'],
];

export async function failedRun(seed: number): Promise<FailedRun> {
  const random = randomFrom(seed, 'stories');
  const isSimulated = seed % simulatedEvery === 0;
  const object = !isSimulated && seed % 3 === 0 ? 'set' : 'register';
  const run = isSimulated ? await simulated(seed) : generated(random, object);
  return withWrongOperations({ ...run, actions: staggered(run.actions, random) }, object, random);
}

async function simulated(seed: number): Promise<Run> {
  const { history, record, schedule } = await simulatedRun({
    system: 'raft-kv',
    workload: 'register',
    environment: 'simulated',
    nodes: 5,
    concurrency: '1n',
    rate: 20,
    timeLimit: '8s',
    bugs: [],
    options: {},
    seed,
    nemesis: nemeses[(seed / simulatedEvery) % nemeses.length]!,
  });
  return {
    nodes: record.nodes,
    beganNs: record.phases.find(({ name }) => name === 'load')!.startNs,
    actions: schedule!.actions.filter(({ kind }) => kind !== 'add'),
    leaders: schedule!.leaders,
    events: history
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line)),
  };
}

const lengthMs = 12_000;
const faults = ['partition', 'partition', 'kill', 'pause', 'link', 'clock', 'slow-disk'];

function generated(random: Random, object: FailedRun['object']): Run {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, pick(random, [2, 3, 3, 5, 5]));
  const beganNs = 1e9;
  const at = (ms: number): number => beganNs + ms * 1e6;
  const events: Unnumbered[] = [];
  const planned: Action[] = [];
  for (const fault of new Set(Array.from({ length: integer(random, 1, 4) }, () => pick(random, faults)))) {
    for (let atMs = integer(random, 200, 4000); atMs < lengthMs - 2500; atMs += integer(random, 600, 4000)) {
      const note = { process: 'nemesis', type: 'info', value: { target: atMs } } as const;
      events.push({ ...note, f: `${fault}-start`, time: at(atMs - integer(random, 0, 60)) });
      // Links change from one state to the next without a pause, as in a scenario.
      for (let steps = ['partition', 'link'].includes(fault) ? integer(random, 1, 3) : 1; steps > 0; steps--) {
        const untilMs = atMs + pick(random, [30, 300, 700, 1100]);
        planned.push(...actionsOf(fault, nodes, random).map((done) => ({ ...done, atMs, untilMs }) as Action));
        atMs = untilMs;
      }
      events.push({ ...note, f: `${fault}-stop`, time: at(atMs + 200) });
    }
  }
  const added: number[] = [];
  let value = 0;
  for (let step = 0; step < 150; step++) {
    const process = step % 10;
    const startMs = step * 100 + integer(random, 0, 20);
    const isRead = object === 'register' && step % 3 !== 0;
    if (!isRead) added.push(++value);
    const common = { process, key: 'x', f: isRead ? 'read' : object === 'set' ? 'add' : 'write', phase: 'load' };
    events.push({ ...common, type: 'invoke', time: at(startMs), ...(!isRead && { value }) });
    events.push({
      ...common,
      type: 'ok',
      time: at(startMs + integer(random, 1, 70)),
      value,
      node: pick(random, nodes),
    });
  }
  const last = { process: 0, key: 'x', f: 'read', phase: 'final' };
  events.push({ ...last, type: 'invoke', time: at(17_000) });
  events.push({ ...last, type: 'ok', time: at(17_001), value: object === 'set' ? added : value, node: 'n1' });
  const numbered = events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index }));
  return { nodes, beganNs, actions: endedByKills(planned), leaders: [], events: numbered };
}

function actionsOf(fault: string, nodes: readonly string[], random: Random): readonly object[] {
  const first = pick(random, nodes);
  const victims = nodes.filter((node) => node === first || integer(random, 0, 3) === 0);
  const all = nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to): DirectedLink => [from, to]));
  const links = all.filter(
    pick<(link: DirectedLink) => boolean>(random, [
      ([from, to]) => victims.includes(from) !== victims.includes(to),
      (link) => link.includes(first),
      ([from]) => from === first,
      ([, to]) => to === first,
      () => integer(random, 0, 2) === 0,
    ]),
  );
  if (fault === 'partition') return [{ kind: 'cut', links }];
  if (fault === 'link') return [{ kind: 'shape', links, quality: { delayMs: integer(random, 10, 300) } }];
  if (fault === 'clock') return victims.map((node) => ({ kind: 'step-clock', node, byMs: 5000 }));
  if (fault === 'slow-disk') return victims.map((node) => ({ kind: 'slow-syncs', node, delayMs: 80 }));
  return victims.map((node) => ({ kind: fault, node }));
}

/** A fault on a process ends when it is killed, and cannot be applied to a dead one. */
const endedByKills = (actions: readonly Action[]): Action[] =>
  actions.flatMap((action): Action[] => {
    if (action.kind === 'kill' || !('node' in action)) return [action];
    const kills = actions.filter(
      (kill) => kill.kind === 'kill' && kill.node === action.node && kill.untilMs > action.atMs,
    );
    const untilMs = Math.min(action.untilMs, ...kills.map(({ atMs }) => atMs));
    return untilMs > action.atMs ? [{ ...action, untilMs }] : [];
  });

/** Hits each link and node slightly later than the previous one, with occasional host stalls. */
function staggered(actions: readonly Action[], random: Random): Action[] {
  const lags = new Map<string, number>();
  const late = (ms: number, subject: string): number => {
    const name = `${ms} ${subject}`;
    const mostMs = pick(random, [0.05, 0.05, 4, 12, 12, 12, 25, 25, 25, 90]);
    if (!lags.has(name)) lags.set(name, Math.round(integer(random, 0, 1000) * mostMs) / 1000);
    return ms + lags.get(name)!;
  };
  return actions
    .flatMap((action): Action[] =>
      'links' in action ? action.links.map((link) => ({ ...action, links: [link] })) : [action],
    )
    .map((action) => {
      const subject = 'links' in action ? String(action.links) : 'node' in action ? action.node : '';
      return { ...action, atMs: late(action.atMs, subject), untilMs: late(action.untilMs, subject) };
    })
    .filter(({ atMs, untilMs }) => atMs < untilMs)
    .sort((a, b) => a.atMs - b.atMs);
}

/** Makes reads return a value that was never written, or loses additions: near the start or end of faults, or anywhere. */
function withWrongOperations(run: Run, object: FailedRun['object'], random: Random): FailedRun {
  const { events, actions, beganNs } = run;
  const f = object === 'set' ? 'add' : 'read';
  const candidates = events.filter((event) => event.type === 'ok' && event.f === f && event.phase === 'load');
  const chosen = actions.length === 0 ? undefined : pick(random, actions);
  const targets = actions.filter((action) =>
    integer(random, 0, 2) === 0 ? action.kind === chosen!.kind : action === chosen,
  );
  const widthMs = pick(random, [100, 250, 600]);
  const stretchOf = pick<(action: Action) => readonly [number, number]>(random, [
    ({ atMs, untilMs }) => [atMs, untilMs],
    ({ atMs }) => [atMs, atMs + widthMs],
    ({ atMs }) => [atMs - widthMs, atMs],
    ({ untilMs }) => [untilMs, untilMs + widthMs],
    () => [0, 0],
  ]);
  const atVictims = integer(random, 0, 1) === 0;
  const near = candidates.filter(({ time, node }) =>
    targets.some((action) => {
      const [fromMs, toMs] = stretchOf(action);
      const ms = (time - beganNs) / 1e6;
      return ms >= fromMs && ms <= toMs && (!atVictims || JSON.stringify(action).includes(`"${node}"`));
    }),
  );
  const wrong = near.length > 0 ? near : [pick(random, candidates)];
  const lost = new Set(wrong.map(({ value }) => value));
  const spoil = (event: HistoryEvent): HistoryEvent => {
    if (object === 'register') return wrong.includes(event) ? { ...event, value: -1 - event.index } : event;
    return Array.isArray(event.value) ? { ...event, value: event.value.filter((value) => !lost.has(value)) } : event;
  };
  const invocationOf = ({ index, process }: HistoryEvent): number =>
    events.slice(0, index).findLastIndex((event) => event.process === process);
  return { ...run, object, events: events.map(spoil), wrong: wrong.map(invocationOf) };
}
