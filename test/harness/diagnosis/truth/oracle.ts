/**
 * Parses stories and compares each claim with the raw actions of the schedule and the events of the history. It shares no
 * code with the diagnosis, and rejects any text that it cannot parse.
 */
import type { HistoryEvent } from '../../../../checkers/history/operation.ts';
import type { StoryLine } from '../../../../harness/store/diagnosis.ts';
import type { Action } from '../../../../nemesis/actions/action.ts';

export interface Truth {
  readonly nodes: readonly string[];
  /** Time 0 of the actions and the leaders. */
  readonly beganNs: number;
  readonly actions: readonly Action[];
  readonly leaders: readonly { readonly node: string; readonly atMs: number; readonly untilMs: number }[];
  readonly events: readonly HistoryEvent[];
  /** The invocations of the operations that were made wrong. */
  readonly wrong: readonly number[];
}

/** Stories round times to nanoseconds. */
const epsilonMs = 1e-5;
/** A statement that something has ended needs it to have held this recently. */
const recentMs = 400;

const actionsByFault = {
  kill: ['kill'],
  pause: ['pause'],
  partition: ['cut'],
  link: ['shape'],
  clock: ['step-clock', 'bend-clocks'],
  'slow-disk': ['slow-syncs'],
};

type Claim = (ms: number) => boolean;

const be = '(?:is|are|was|were)';
const group = '(all \\d+ nodes|n\\d(?:(?:, | and )n\\d)*)';

/** By kind of action: the part of a node that it affects, and the words for its effect and for its end. */
const vocabulary: readonly (readonly [kinds: string, part: string, begun: string, ended?: string])[] = [
  ['kill', '', 'killed(?: by a power loss)?|down', 'restarted'],
  ['pause', '', 'paused', 'resumed'],
  ['cut', '', 'partitioned', 'reconnected'],
  ['shape', 'link', 'bad \\(.*\\)|(?:given|behind) bad links', 'good again|given good links again'],
  [
    'step-clock bend-clocks',
    'clock',
    '\\S+ s (?:ahead|behind)|set .* by \\S+ s|\\S+ % too (?:fast|slow)|(?:given|on) wrong clocks',
    'correct again|given correct clocks again',
  ],
  ['slow-syncs', 'disk', 'slow \\(.*\\)|(?:given|on) slow disks', 'fast again|given fast disks again'],
];

export class Oracle {
  readonly #truth: Truth;
  readonly #edges: readonly number[];

  constructor(truth: Truth) {
    this.#truth = truth;
    this.#edges = [...new Set(truth.actions.flatMap(({ atMs, untilMs }) => [atMs, untilMs]))];
  }

  acceptsLine({ atNs, text, operation }: StoryLine): boolean {
    const { nodes, leaders } = this.#truth;
    const ms = this.#msOf(atNs);
    if (operation !== undefined) return this.#acceptsOperation(text, operation, atNs);
    if (text === `${nodes.length} nodes are ready`) return ms === 0;
    const [, leader] = new RegExp(`^(n\\d) (?:leads ${nodes.length} nodes|reports being the leader)$`).exec(text) ?? [];
    if (leader !== undefined)
      return leaders.some(
        ({ node, atMs, untilMs }) => node === leader && [atMs, untilMs].some((seen) => Math.abs(seen - ms) < epsilonMs),
      );
    return (
      this.#edges.some((edge) => Math.abs(edge - ms) < epsilonMs) && this.#claim(text.replace(/^instead, /, ''))(ms)
    );
  }

  acceptsSentence(sentence: string): boolean {
    const { actions, events, wrong } = this.#truth;
    const [, first, at, node, rest = ''] = parse(/^(First )?[Ss]een at (\S+) s on (n\d)(.*)$/, sentence);
    const seenMs = this.#msOf(Number(at) * 1e9);
    // A lost addition shows in the final read.
    const revealing = wrong.map((index) => this.#operation(events[index]!.f === 'add' ? events.length - 2 : index));
    const seen = revealing.find((one) => one.node === node && Math.abs(one.endMs - seenMs) <= 0.51);
    if (seen === undefined || (first && revealing.some(({ endMs }) => endMs < seen.endMs))) return false;
    if (rest === '. No fault was injected.') return actions.length === 0;
    if (rest === ', before any fault.') return actions.every(({ atMs }) => atMs > seen.endMs);
    const [, since = at, names = ''] = parse(
      /^\. Faults (?:active then|between (\S+) s and then): ([^.]*)\.( The story omits .*\.)?$/,
      rest,
    );
    const sinceMs = this.#msOf(Number(since) * 1e9);
    return Object.entries(actionsByFault).every(([fault, kinds]) => {
      const isNamed = names.includes(fault);
      const roundingMs = isNamed ? 0.51 : -0.51;
      const isActive = ({ kind, atMs, untilMs }: Action) =>
        kinds.includes(kind) && atMs <= seen.endMs && untilMs + roundingMs >= sinceMs;
      return isNamed === actions.some(isActive);
    });
  }

  /** A statement about faults, as a function of the time at which it is made. */
  #claim(text: string): Claim {
    const links = this.#claimOfLinks(text);
    if (links !== undefined) return links;
    for (const [kinds, part, begun, ended] of vocabulary) {
      const subject = `(?:the ${part}s? of )?(?:${group}|nodes)`;
      const words = `(?:${be}|became|went) (?:${part}s? )?(?:(${begun})|${ended})`;
      const found = new RegExp(`^${subject} ${words}$`).exec(text);
      if (found === null) continue;
      const suffers = (node: string, ms: number, which = kinds): boolean =>
        this.#active(ms).some((action) => which.split(' ').includes(action.kind) && touches(action, node));
      const hasRecovered = (node: string, ms: number): boolean =>
        !suffers(node, ms) &&
        this.#edges.some((edge) => edge < ms && this.#lastedUntil(edge, ms, (at) => suffers(node, at))) &&
        // A process that is killed has not been resumed.
        !(kinds === 'pause' && suffers(node, ms, 'kill'));
      const holds = found[2] === undefined ? hasRecovered : suffers;
      const named = found[1];
      if (named === undefined) return (ms) => this.#truth.nodes.some((node) => holds(node, ms));
      return (ms) => this.#nodesIn(named).every((node) => holds(node, ms));
    }
    throw new Error(`the oracle cannot parse "${text}"`);
  }

  #claimOfLinks(text: string): Claim | undefined {
    const cutAt = (ms: number): Set<string> =>
      new Set(
        this.#active(ms).flatMap((action) => (action.kind === 'cut' ? action.links.map((l) => l.join('→')) : [])),
      );
    const restoredAt = (ms: number): Set<string> => {
      const before = this.#truth.actions.flatMap((action) =>
        action.kind === 'cut' && action.untilMs <= ms + epsilonMs && ms - action.untilMs <= recentMs
          ? action.links
          : [],
      );
      return new Set(before.map((link) => link.join('→')).filter((link) => !cutAt(ms).has(link)));
    };
    if (text === 'all links are restored') return (ms) => cutAt(ms).size === 0 && restoredAt(ms).size > 0;
    if (text.includes('; ')) {
      const clauses = text.split('; ');
      const namesIn = (part: string) => part.match(/n\d/g)!.length;
      const sizeOf = (clause: string) =>
        clause
          .split(/ (?:is|are) /)
          .reduce((product, part) => product * namesIn(part), clause.includes('partitioned') ? 2 : 1);
      const size = clauses.reduce((sum, clause) => sum + sizeOf(clause), 0);
      return (ms) => cutAt(ms).size === size && clauses.every((clause) => this.#claimOfLinks(clause)!(ms));
    }
    const listed = new RegExp(`^(?:the links? (n\\d→.*)|(\\d+) links between nodes) ${be} (cut|restored)$`).exec(text);
    if (listed !== null) {
      const [, names, count, state] = listed;
      const found = state === 'cut' ? cutAt : restoredAt;
      if (names !== undefined) return (ms) => names.match(/n\d→n\d/g)!.every((link) => found(ms).has(link));
      return (ms) => (state === 'cut' ? found(ms).size === Number(count) : found(ms).size >= Number(count));
    }
    const how = '(partitioned from|(?:unable|no longer able) to (?:send to|receive from))';
    const [, side, parts] = new RegExp(`^${group} ${be} (${how} .*)$`).exec(text) ?? [];
    if (side === undefined) return undefined;
    const expected = [...parts!.matchAll(new RegExp(`${how} ${group}`, 'g'))].flatMap(([, words, others]) =>
      this.#nodesIn(side).flatMap((a) =>
        this.#nodesIn(others!).flatMap((b) => [
          { link: `${a}→${b}`, isCut: !words!.endsWith('receive from') },
          { link: `${b}→${a}`, isCut: !words!.endsWith('send to') },
        ]),
      ),
    );
    return (ms) => expected.every(({ link, isCut }) => cutAt(ms).has(link) === isCut);
  }

  /** Whether something held at `edge` and went on until shortly before `ms`. */
  #lastedUntil(edge: number, ms: number, holds: Claim): boolean {
    return holds(edge) && (ms - edge <= recentMs || holds(ms - recentMs));
  }

  #acceptsOperation(text: string, index: number, atNs: number): boolean {
    const { invocation, completion, node } = this.#operation(index);
    const [, client, verb, value, key, server, answer = ''] = parse(
      /^client (\d+) (reads|writes|adds|swaps) (?:(\S+) (?:to|for \S+ in) )?(\S+) at (n\d): (.*)$/,
      text,
    );
    const f = { reads: 'read', writes: 'write', adds: 'add', swaps: 'cas' }[verb!];
    const isAnswerRight =
      completion.type !== 'ok'
        ? answer.startsWith(completion.type === 'fail' ? 'failed' : 'unknown')
        : f !== 'read' || Array.isArray(completion.value) || answer.startsWith(String(completion.value ?? 'nothing'));
    return (
      Number(client) === invocation.process &&
      f === invocation.f &&
      (f === 'read' || f === 'cas' || value === String(invocation.value)) &&
      key === invocation.key &&
      server === node &&
      isAnswerRight &&
      atNs === (completion.type === 'info' ? invocation : completion).time
    );
  }

  #operation(index: number) {
    const { events } = this.#truth;
    const invocation = events[index]!;
    const completion = events.slice(index + 1).find(({ process }) => process === invocation.process)!;
    const startMs = this.#msOf(invocation.time);
    const endMs = this.#msOf(completion.time);
    return { invocation, completion, node: completion.node!, startMs, endMs };
  }

  #active(ms: number): Action[] {
    return this.#truth.actions.filter(({ atMs, untilMs }) => atMs <= ms + epsilonMs && ms + epsilonMs < untilMs);
  }

  #nodesIn(text: string): readonly string[] {
    return text === `all ${this.#truth.nodes.length} nodes` ? this.#truth.nodes : parse(/n\d/g, text);
  }

  #msOf(ns: number): number {
    return (ns - this.#truth.beganNs) / 1e6;
  }
}

const touches = (action: Action, node: string): boolean =>
  'links' in action ? action.links.some((link) => link.includes(node)) : 'node' in action && action.node === node;

function parse(pattern: RegExp, text: string): RegExpMatchArray {
  const found = text.match(pattern);
  if (found === null) throw new Error(`the oracle cannot parse "${text}"`);
  return found;
}
