import type { RaceAnswer, RaceRequest } from '../../system/race.ts';
import type { Testbed } from '../application/testbed.ts';
import type { SearchShortcuts } from '../search/search-shortcuts.ts';
import type { RaceTime } from '../traffic/race-time.ts';
import type { Lane } from './lane.ts';
import type { SerialProfile } from './serial-profile.ts';

export interface ExecutionOptions {
  readonly time: RaceTime;
  readonly testbed: Pick<Testbed, 'traffic' | 'hangMs' | 'silence' | 'isBusy' | 'untilIdle' | 'areBlocked'> & {
    readonly processes: Pick<Testbed['processes'], 'seesCpu' | 'kill' | 'startKilled' | 'nodesOf'>;
    readonly state: Pick<Testbed['state'], 'mocks'>;
  };
  readonly profile: SerialProfile;
  readonly requests: readonly (RaceRequest & { readonly node: string })[];
  /** How long after its response a request is first awaited, to see whether it does more. */
  readonly lateMs: number;
  readonly withinMs?: number | undefined;
  readonly shortcuts?: SearchShortcuts | undefined;
  send(lane: Lane): Promise<RaceAnswer>;
  /** In a serial order, when another lane is about to move, and at the end. */
  onTurn?: ((ended: Lane) => Promise<void>) | undefined;
  /** @throws to end the execution */
  checkLimits(): void;
}
