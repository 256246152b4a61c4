import type { Check, Cost } from './check.ts';
import type { Shape } from './load.ts';

export interface Variation {
  readonly name: string;
  readonly shape: Shape;
  readonly through: Check['through'];
}

/** Every other variation differs from it in one dimension. Variations of the same shape are adjacent. */
const base: Variation = {
  name: 'base',
  shape: { operations: 100_000, timeouts: 0.03, turnover: false, violation: false },
  through: 'command',
};

const vary = (name: string, change: Partial<Shape>): Variation => ({
  ...base,
  name,
  shape: { ...base.shape, ...change },
});

export const variations: readonly Variation[] = [
  vary('small', { operations: 10_000 }),
  vary('no timeouts', { timeouts: 0 }),
  base,
  { ...base, name: 'library', through: 'library' },
  vary('turnover', { turnover: true }),
  vary('violation', { violation: true }),
];

const comparisons = [
  { dimension: 'size', of: 'base', to: 'small', goal: 15 },
  { dimension: 'timeouts', of: 'base', to: 'no timeouts', goal: 3 },
  { dimension: 'turnover', of: 'turnover', to: 'base', goal: 3 },
  { dimension: 'violation', of: 'violation', to: 'base', goal: 3 },
  { dimension: 'library', of: 'library', to: 'base', goal: 3 },
];

export const dimensions = comparisons.map(({ dimension }) => dimension);

export interface Ratio {
  readonly dimension: string;
  readonly goal: number;
  readonly cpu: number;
  readonly memory: number;
  /** The check ended without a verdict, so the true ratio may be higher. */
  readonly isLowerBound: boolean;
}

const isDecided = ({ verdict }: Cost): boolean => verdict === 'pass' || verdict === 'violation';

/** The ratios between the costs of one subject, by variation. There is no ratio to a check without a verdict. */
export const ratiosOf = (costs: ReadonlyMap<string, Cost>): Ratio[] =>
  comparisons.flatMap(({ dimension, of, to, goal }) => {
    const cost = costs.get(of);
    const reference = costs.get(to);
    if (cost === undefined || reference === undefined || !isDecided(reference)) return [];
    const cpu = cost.cpuMs / reference.cpuMs;
    const memory = cost.peakMiB / reference.peakMiB;
    return { dimension, goal, cpu, memory, isLowerBound: !isDecided(cost) };
  });
