import { markRunning } from '../../../store/running.ts';
import { now } from '../../../support/host.ts';
import type { RecordingRequest } from '../race/derive/record/source.ts';
import { planRaces, type RacePlan } from '../race/plan.ts';
import { createRaceDirectory, recordOf, storeRaces } from '../race/run-races.ts';
import type { RaceSession } from '../race/session.ts';
import { type RaceResult, type RaceUnit, raceRequestOf } from './race-unit.ts';
import { SessionProcess } from './session-process.ts';

type Session = Pick<RaceSession, 'decide' | 'stop'>;

/** Executes the jobs of one plan. It opens another session only if all are busy. */
export class Sessions {
  /** The first error, usually of a start. No job starts after it. */
  failure: Error | undefined;
  readonly opened: Session[] = [];
  readonly #idle: Session[] = [];
  readonly #plan: RacePlan;
  readonly #open: () => Session;

  constructor(plan: RacePlan, open: () => Session) {
    this.#plan = plan;
    this.#open = open;
  }

  async run({ request }: RaceUnit): Promise<RaceResult> {
    const start = now();
    let result: RaceResult['result'];
    try {
      if (this.failure !== undefined) throw this.failure;
      const session = this.#idle.pop() ?? this.#openAnother();
      result = { kind: 'races', record: recordOf(this.#plan, start, await session.decide(request)) };
      this.#idle.push(session);
    } catch (error) {
      this.failure ??= error as Error;
      result = { kind: 'error', why: (error as Error).message };
    }
    return { startedAt: start.toISOString(), wallMs: now().getTime() - start.getTime(), result };
  }

  async stop(): Promise<string[]> {
    return (await Promise.all(this.opened.map((session) => session.stop()))).flat();
  }

  #openAnother(): Session {
    const session = this.#open();
    this.opened.push(session);
    return session;
  }
}

/** In a campaign or on a worker, the next job may be of any system, so a race starts and is stored by itself. */
export async function raceInChildProcess(
  unit: RaceUnit,
  store: string,
  signal: AbortSignal,
  recording: RecordingRequest = {},
): Promise<RaceResult> {
  const request = raceRequestOf(unit.request, recording);
  const names = unit.request.race === undefined ? [] : [unit.request.race];
  const plan = planRaces(request, names);
  const directory = await createRaceDirectory(store, recordOf(plan, now()));
  using _ = markRunning(directory);
  const sessions = new Sessions(plan, () => new SessionProcess(request, names, { store, directory, signal }));
  const done = await sessions.run(unit);
  const notes = await sessions.stop();
  if (done.result.kind !== 'races') return done;
  const { record } = await storeRaces(store, directory, { ...done.result.record, notes });
  return { ...done, result: { kind: 'races', record, dir: directory } };
}
