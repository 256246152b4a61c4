/** The syntax of `--at`, which names the file operation at which a node crashes. */

import { losses } from '../../config/losses.ts';
import { formatPoint } from '../../store/crash-record.ts';
import { UsageError, unknownName } from '../../support/errors.ts';

const effects = ['kill', 'error', ...losses] as const;
export type Effect = (typeof effects)[number];

export const crashFaults = ['kill', 'power', 'disk:error'] as const;
export type CrashFault = (typeof crashFaults)[number];

const defaultEffects: Readonly<Record<CrashFault, Effect>> = { kill: 'kill', power: 'lose-all', 'disk:error': 'error' };

export const faultOfEffect = (effect: Effect): CrashFault =>
  crashFaults.find((fault) => defaultEffects[fault] === effect) ?? 'power';

export interface CrashPoint {
  /** `start`, `load`, `admin NAME`, `catch-up` or `recovery`. */
  readonly phase: string;
  /** `leader`, `follower` or a node. By default any node, and in `recovery` the one that has crashed. */
  readonly on?: string;
  readonly moment: 'before' | 'after';
  /** A file operation without the parts that differ between runs: `rename of *.tmp to *.snap (after its sync)`. */
  readonly step: string;
}

export interface CrashTarget extends CrashPoint {
  /** Counts from 1 within the phase. */
  readonly occurrence: number;
  readonly effect: Effect;
}

export interface CrashPlan {
  /** Each later one is in the recovery from the one before. Empty for a run that lists the points. */
  readonly targets: readonly CrashTarget[];
  /** All nodes crash together. */
  readonly hitsAll: boolean;
  /** A minority does not stop at the point, so it may have the only copy of a write. It restarts after the others. */
  readonly hasLateMinority?: true;
  /** Those in the names of the points, for the run that executes the plan. See file-names.ts. */
  readonly randomPatterns?: readonly string[];
}

/** The value of `--at` for a run that lists the points. */
export const listPoints = 'list';
/** For a run that also knows these random patterns. See file-names.ts. */
export const listPointsWith = (patterns: readonly string[]): string => [listPoints, 'with', ...patterns].join(' ');
export const listsPoints = (at: string): boolean => at === listPoints || at.startsWith(`${listPoints} with `);

const adminPrefix = 'admin ';
export const adminPhase = (action: string): string => adminPrefix + action;
export const adminActionOf = (phase: string): string | undefined =>
  phase.startsWith(adminPrefix) ? phase.slice(adminPrefix.length) : undefined;

const separator = ' then ';
export const lateMinority = 'a minority restarts late';

/** The values of `--nemesis`, which names the fault of the last crash, and of `--at`. */
export function formatCrashPlan({ targets, hitsAll, hasLateMinority }: CrashPlan): { nemesis: string; at: string } {
  const fault = faultOfEffect(targets.at(-1)!.effect);
  const parts = targets.map((target) => {
    const occurrence = target.occurrence > 1 ? ` #${target.occurrence}` : '';
    const effect = target.effect === defaultEffects[fault] ? '' : ` [${target.effect}]`;
    return formatPoint(target) + occurrence + effect;
  });
  if (hasLateMinority) parts.push(lateMinority);
  return { nemesis: hitsAll ? `${fault}:all` : fault, at: parts.join(separator) };
}

/** @throws UsageError */
export function parseCrashPlan(nemesis: string, at: string): CrashPlan {
  const allowed = listsPoints(at) ? ['none', 'kill'] : [...crashFaults, 'kill:all', 'power:all'];
  if (!allowed.includes(nemesis))
    throw new UsageError(`--nemesis: with this --at, expected one of ${allowed.join(', ')}; found '${nemesis}'`);
  if (listsPoints(at)) return { targets: [], hitsAll: false };
  const fault = nemesis.replace(/:all$/, '') as CrashFault;
  // A point that was copied from a terminal may have been wrapped.
  const parts = at.trim().replaceAll(/\s+/g, ' ').split(separator);
  const hasLateMinority = parts.length > 1 && parts.at(-1) === lateMinority;
  const targets = (hasLateMinority ? parts.slice(0, -1) : parts).map((part) =>
    parseTarget(part, defaultEffects[fault]),
  );
  if (targets.some(({ phase }, index) => (phase === 'recovery') !== index > 0))
    throw new UsageError(`--at: expected one crash before those in recovery, as in 'load: ... then recovery: ...'`);
  if (targets.length > 1 && targets[0]!.phase === 'start')
    throw new UsageError('--at: expected no further crash after one in the first start');
  const { effect } = targets.at(-1)!;
  if (faultOfEffect(effect) !== fault)
    throw new UsageError(`--at: [${effect}] needs --nemesis ${faultOfEffect(effect)}, found '${nemesis}'`);
  const hitsAll = fault !== nemesis;
  if (hasLateMinority && (!hitsAll || targets.length > 1 || targets[0]!.phase === 'start'))
    throw new UsageError(
      `--at: '${lateMinority}' needs --nemesis power:all or kill:all, and one crash after the first start`,
    );
  return { targets, hitsAll, ...(hasLateMinority && { hasLateMinority }) };
}

const targetSyntax =
  /^(start|load|catch-up|recovery|admin .+?)(?: on (\S+))?: (before|after) the ([^#[]+?)(?: #([1-9]\d*))?(?: \[(.*)\])?$/;

function parseTarget(text: string, defaultEffect: Effect): CrashTarget {
  const [, phase, on, moment, step, occurrence = '1', effect = defaultEffect] = targetSyntax.exec(text) ?? [];
  if (phase === undefined)
    throw new UsageError(
      `--at: expected a point from faultline crash --list, such as 'load: before the sync of log (after its write)'; found '${text}'`,
    );
  if (!effects.includes(effect as Effect)) throw unknownName('effect in --at', effect, effects);
  if (effect === 'error' && moment === 'after')
    throw new UsageError(`--at: a disk error needs a point before an operation, found '${text}'`);
  return {
    phase,
    ...(on !== undefined && { on }),
    moment: moment as CrashPoint['moment'],
    step: step!,
    occurrence: Number(occurrence),
    effect: effect as Effect,
  };
}

/** The hold of a call: long enough for an early acknowledgement to reach its client, and shorter than usual election timeouts. */
export const holdMs = 100;
