import { expect, onTestFinished, test, vi } from 'vitest';
import { expandCampaign } from '../../../../harness/campaign/planning/campaign-file.ts';
import { defaultMatrix } from '../../../../harness/campaign/planning/default-matrix.ts';
import { runInChildProcess } from '../../../../harness/run/jobs/child-run.ts';
import { writeProject } from '../../../support/project.ts';

test.each([
  ['SIGINT', { kind: 'interrupted' }],
  ['SIGKILL', { kind: 'error', why: 'the run ended with SIGKILL and no message' }],
])('a run that %s ends at its start, before its campaign is stopped', async (signal, expected) => {
  const directory = writeProject({ 'die.cjs': `process.kill(process.pid, '${signal}');` });
  vi.stubEnv('NODE_OPTIONS', `--require "${directory}/die.cjs"`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { request } = expandCampaign(defaultMatrix({ system: 'raft-kv' }), 1).flat()[0]!;
  const unit = { kind: 'run', request, place: 0 } as const;
  const { result } = await runInChildProcess(unit, directory, new AbortController().signal);
  expect(result).toEqual(expected);
});
