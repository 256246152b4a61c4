import { callsSimulator } from './applications/calls.ts';
import { consistentCutSimulator } from './applications/consistent-cut.ts';
import { echoSimulator } from './applications/echo.ts';
import { idempotencySimulator } from './applications/idempotency.ts';
import { jobQueueSimulator } from './applications/job-queue.ts';
import { jobsSimulator } from './applications/jobs.ts';
import { definiteHoldSimulator, fencingSimulator, tokenOrderSimulator } from './applications/locks.ts';
import { lostUpdatesSimulator } from './applications/lost-updates.ts';
import { oneChainSimulator } from './applications/one-chain.ts';
import { placementSimulator } from './applications/placement.ts';
import { sagaSimulator } from './applications/saga.ts';
import { tccSimulator } from './applications/tcc.ts';
import type { Simulator } from './simulator.ts';

export const applicationSimulators: Simulator[] = [
  sagaSimulator,
  tccSimulator,
  jobsSimulator,
  idempotencySimulator,
  jobQueueSimulator,
  callsSimulator,
  placementSimulator,
  consistentCutSimulator,
  oneChainSimulator,
  echoSimulator,
  lostUpdatesSimulator,
  fencingSimulator,
  tokenOrderSimulator,
  definiteHoldSimulator,
];
