import type { RunRecord } from '../../store/run-record.ts';
import { virtualEnvironment } from '../../store/virtual-time.ts';
import type { Report } from './report.ts';
import { isSetupMistake } from './undecided.ts';

export interface SuggestedCommand {
  readonly what: string;
  readonly command: readonly string[];
}

/** Commands that reproduce or follow up on a run. There are none for an imported history. */
export function commandsOf({ run, replay, verdict }: Pick<Report, 'run' | 'replay' | 'verdict'>): SuggestedCommand[] {
  if (run === undefined || run.command.length === 0) return [];
  const repeat = { what: 'Repeat the run', command: run.command };
  if (verdict?.verdict === 'undecided' && verdict.coverage.some(isSetupMistake))
    return [{ ...repeat, what: 'Apply the remedy above, then repeat the run' }];
  const longer = longerRunCommand(run);
  if (verdict?.verdict === 'undecided' && longer !== undefined)
    return [{ what: isSlow(run) ? 'Run longer, at a higher rate' : 'Run longer', command: longer }, repeat];
  if (verdict?.verdict !== 'violation') return [repeat];
  const shrink = shrinkCommand(run.command);
  if (run.environment === virtualEnvironment && shrink !== undefined)
    return [repeat, { what: 'Shrink it to the smallest run that still fails', command: shrink }];
  if (replay === undefined) return [repeat];
  const again = { what: 'Replay the same faults, up to ten times', command: [...replay, '--times', '10'] };
  if (run.crash !== undefined) return [repeat, again];
  return [repeat, again, { what: 'Shrink it to the smallest run that still fails', command: [...replay, '--shrink'] }];
}

/** At a lower rate, a run needs minutes to gather enough operations for a pass. */
const minRate = 100;

const isSlow = ({ rate }: RunRecord): boolean => rate !== undefined && rate < minRate;

/** Doubles the time limit and raises the rate to `minRate`. */
function longerRunCommand(run: RunRecord): string[] | undefined {
  const { command, timeLimitMs } = run;
  const longer = withOption(command, '--time-limit', `${Math.max(20, Math.ceil(timeLimitMs / 500))}s`);
  return (isSlow(run) && longer && withOption(longer, '--rate', String(minRate))) || longer;
}

function withOption(command: readonly string[], option: string, value: string): string[] | undefined {
  const at = command.indexOf(option);
  return at === -1 ? undefined : command.toSpliced(at + 1, 1, value);
}

/** Turns `run … --environment simulated --seed 7` into `simulate … --seeds 7`, which shrinks failures. */
function shrinkCommand(command: readonly string[]): string[] | undefined {
  const [at, seed, environment] = ['run', '--seed', '--environment'].map((word) => command.indexOf(word));
  if (at === -1 || seed === -1 || environment === -1) return undefined;
  return command.flatMap((word, i) => {
    if (i === at) return ['simulate'];
    if (i === seed) return ['--seeds'];
    return i === environment || i === environment! + 1 ? [] : [word];
  });
}
