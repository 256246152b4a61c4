import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandCode } from '../../../../harness/campaign/resume/command-code.ts';
import { builtInCode, configCode } from '../../../../harness/config/code/code-version.ts';
import { activateConfig } from '../../../../harness/config/in-use.ts';
import { admit, offeredCode, requiredCode } from '../../../../harness/extensions/fleets/admission.ts';
import {
  digestOfferedCode,
  forQueue,
  outdated,
  withOfferedCode,
} from '../../../../harness/extensions/fleets/fleet-code.ts';
import { jobIdOf } from '../../../../harness/extensions/fleets/protocol.ts';
import type { Executor } from '../../../../harness/run/jobs/job.ts';
import type { RunUnit } from '../../../../harness/run/jobs/run-unit.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { writeProject } from '../../../support/project.ts';

const config = `import { writeFileSync } from 'node:fs';
import { defineSystem } from 'faultline';
const app = {
  dependsOn: ['db'],
  start({ directory, options, addresses }) {
    writeFileSync(directory + '/boot.js', addresses.db[0] + directory);
    globalThis.dataDirectory = directory;
    return ['node', '-r', directory + '/boot.js', 'dist/' + options.flavor + options.build + '.js'];
  },
};
const shop = defineSystem({
  name: 'shop',
  roles: { db: { start: async () => ['sh', '-c', 'exec target/db'] }, app },
  clientsUse: 'app',
  options: { flavor: { summary: '', default: 'a', values: ['a', 'b'] }, build: { summary: '', default: '1' } },
  connect() {},
  operations: { read() {}, write() {} },
});
export default { systems: [shop] };`;

const unitWith = (options: Record<string, string>): RunUnit => ({
  kind: 'run',
  place: 0,
  request: { ...defaults, system: 'shop', workload: 'register', seed: 1, bugs: [], options },
});

test('a job goes only to a worker that has its programs, and only until they change', async () => {
  const programs = { 'dist/a1.js': 'a', 'dist/b1.js': 'b', 'dist/a2.js': 'c', 'target/db': '\0' };
  const directory = writeProject({ 'faultline.config.mjs': config, ...programs });
  const lines: string[] = [];
  const notify = (line: string): void => void lines.push(line);
  const { defineSystem } = await import('../../../../harness/config/define-system.ts');
  await activateConfig(join(directory, 'faultline.config.mjs'), async () => ({ defineSystem }));
  await digestOfferedCode(notify);
  expect(existsSync((globalThis as unknown as { dataDirectory: string }).dataDirectory)).toBe(false);
  async function submit(options: Record<string, string>) {
    let unit = unitWith(options);
    async function run(queued: RunUnit): Promise<void> {
      unit = queued;
    }
    const queue = { run } as unknown as Executor;
    await forQueue(queue, commandCode(['shop'], notify).digest).run(unit, new AbortController().signal);
    return { code: requiredCode(unit), unit };
  }

  const jobs = [await submit({ build: '2' }), await submit({ flavor: 'b' }), await submit({})];
  expect(offeredCode()).toEqual([builtInCode(), ...jobs.map(({ code }) => code)]);
  for (const job of jobs) {
    expect(admit(job)).toEqual({ unit: job.unit });
    expect(await withOfferedCode(job.unit, async () => 'done')).toBe('done');
  }
  expect([jobs[0]!.code, jobIdOf('s', jobs[0]!.unit)]).toEqual([configCode(), jobIdOf('s', unitWith({ build: '2' }))]);

  // A submitter that starts now has another database.
  await withOfferedCode(jobs[2]!.unit, async () => writeProject({ 'target/db': '\0other' }, directory));
  expect(admit(await submit({}))).toEqual({ refusal: expect.stringContaining('programs of shop') });
  const unforeseen = withOfferedCode((await submit({ build: '2' })).unit, async () => 'done');
  await expect(unforeseen).rejects.toThrow(/needs programs of shop \w+, but this worker has programs of shop/);

  writeProject(programs, directory);
  expect(outdated(jobs[2]!.code)).toContain('changed after it started (target/db)');
  expect(offeredCode()).toEqual([builtInCode(), outdated(jobs[2]!.code)]);
  expect(lines).toEqual([]);
});
