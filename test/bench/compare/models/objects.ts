/** Three objects whose state is a value and a number. The benchmark copies this file, so it may import only types. */
import type { CustomModel } from '../../../../checkers/index.ts';

export type Pair = Readonly<Record<'value' | 'n', number>>;

/** Returns the possible effects, each with its response. */
type Put = (state: Pair, argument: Pair) => { state: Pair; n: number }[];

export const puts: Record<'versioned' | 'stream' | 'lossy', Put> = {
  /** It applies only if it names the current version, and returns the new version or 0. */
  versioned: (state, { value, n }) => [n === state.n ? { state: { value, n: n + 1 }, n: n + 1 } : { state, n: 0 }],
  /** It adds n records to a checksum, and returns the length. */
  stream: (state, { value, n }) => [
    { state: { value: (31 * state.value + value) % 1_000_000_007, n: state.n + n }, n: state.n + n },
  ],
  /** It returns the next revision, and may or may not replace the value. */
  lossy: (state, { value }) =>
    [value, state.value].map((kept) => ({ state: { value: kept, n: state.n + 1 }, n: state.n + 1 })),
};

export const modelOf = (name: keyof typeof puts): CustomModel<Pair, Pair | undefined, Pair> => ({
  name,
  summary: 'put and get',
  partition: 'key',
  timed: false,
  nondeterministic: name === 'lossy',
  initial: { value: 0, n: 0 },
  startingFrom: () => ({ kind: 'refused', why: 'it starts empty' }),
  understand: ({ input, output }) => ({
    kind: 'operation',
    input: input as Pair | undefined,
    seen: output as Pair | undefined,
  }),
  step(state, argument, seen) {
    const effects = argument ? puts[name](state, argument) : [{ state, n: state.n }];
    const fitting = effects.filter(({ n }) => !seen || (n === seen.n && (argument || seen.value === state.value)));
    if (fitting[0] === undefined) return { legal: false, why: () => 'it has another response' };
    return fitting.length === 1
      ? { legal: true, state: fitting[0].state }
      : { legal: true, states: fitting.map((one) => one.state) };
  },
  observes: (argument, seen) => argument === undefined || seen?.n === 0,
  key: ({ value, n }) => `${n} ${value}`,
  show: (state) => JSON.stringify(state),
});
