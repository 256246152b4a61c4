import { expect, test } from 'vitest';
import { simulatedEnvironment } from '../../../../harness/extensions/simulation/environment/simulated.ts';
import { simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { parseRunRecord, serialise } from '../../../../harness/store/run-record.ts';

const request = {
  ...defaults,
  workload: 'register',
  nodes: 1,
  rate: 10,
  timeLimit: '1s',
  seed: 1,
  bugs: [],
  options: {},
};

test('the record has what the environment says that its nodes run', async () => {
  const environment = simulatedEnvironment();
  const tested = [{ name: 'api', digest: 'sha256:12' }];
  const start = environment.start.bind(environment);
  environment.start = async (...args) => Object.assign(await start(...args), { programs: () => ({ tested }) });
  const { record } = await simulatedRun(request, { environment: () => environment });
  expect(parseRunRecord(serialise(record))).toMatchObject({ record: { tested } });
});
