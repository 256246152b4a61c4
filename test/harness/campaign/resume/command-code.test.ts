import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Checkpoint } from '../../../../harness/campaign/resume/checkpoint.ts';
import { commandCode, reportingChanges } from '../../../../harness/campaign/resume/command-code.ts';
import { resumingExecutor } from '../../../../harness/campaign/resume/resuming-executor.ts';
import { writeSoakRecord } from '../../../../harness/extensions/simulation/soak/record.ts';
import { resumableSoak, soakCheckpoint } from '../../../../harness/extensions/simulation/soak/resume.ts';
import type { Executor, JobResult, WorkUnit } from '../../../../harness/run/jobs/job.ts';
import { runKind } from '../../../../harness/run/jobs/run-kind.ts';
import { defaults } from '../../../../harness/run/plan.ts';
import { notesProject, notesServer, writeProject } from '../../../support/project.ts';
import { storedSoak } from '../../extensions/simulation/soak/stored-record.ts';

type Files = Record<string, string>;

const { signal } = new AbortController();
const forgetful = { 'dist/notes.mjs': notesServer({ isForgetful: true }) };

/** A project with commands whose jobs only write files. */
function project(files: Files = {}) {
  const directory = writeProject({ ...notesProject(), ...files });
  const system = join(directory, 'notes.yaml');
  const store = join(directory, 'store');
  const lines = [] as string[];
  const notify = (line: string): void => void lines.push(line);
  const request = { ...defaults, system, workload: 'register', seed: 1, bugs: [], options: {} };
  const newCode = () => commandCode([system], notify);
  const write = (changes: Files): void => void writeProject(changes, directory);
  function writing(jobs: readonly Files[]): Executor {
    const pending = [...jobs];
    const execute = async () => {
      write(pending.shift()!);
      return { result: { kind: 'summary', summary: { verdict: 'pass' } } };
    };
    return { run: execute, [Symbol.asyncDispose]: async () => undefined } as unknown as Executor;
  }
  const options = () => ({ store, settings: 1, code: newCode(), onUnwritable: notify });
  async function command(...jobs: Files[]): Promise<Checkpoint> {
    const checkpoint = new Checkpoint(options());
    await checkpoint.findStale(newCode);
    await using executor = resumingExecutor<WorkUnit, JobResult>(
      reportingChanges(writing(jobs), checkpoint.code.digest, notify),
      [runKind],
      checkpoint,
    );
    for (const place of jobs.keys()) await executor.run({ kind: 'run', request, place }, signal);
    checkpoint.save();
    return checkpoint;
  }
  const soakWith = (changes: object) => ({
    ...storedSoak(),
    code: newCode().version(),
    state: 'interrupted' as const,
    ...changes,
  });
  async function soak(job: Files, changes = {}): Promise<void> {
    const record = soakWith(changes);
    const checkpoint = await soakCheckpoint(store, record.id, [system], notify);
    await using executor = reportingChanges(writing([job]), checkpoint.code.digest, notify);
    checkpoint.save();
    await executor.run({ kind: 'seed', request: { ...request, environment: 'simulated' } }, signal);
    checkpoint.save();
    await writeSoakRecord(store, record);
  }
  const resumeSoak = () => resumableSoak(store, soakWith({}), [system], new Date(0), notify);
  const reused = async () => (await Checkpoint.resume(options()))?.earlier.size;
  return { directory, lines, write, command, reused, soak, resumeSoak };
}

test.each<[string, Files]>([
  ['dist/notes.mjs', forgetful],
  ['tools/load.py', { 'tools/load.py': 'edited' }],
  ['limits.conf', { 'limits.conf': 'edited' }],
  ['migrations/2.sql', { 'migrations/2.sql': 'added' }],
])('--resume is refused after a change to %s', async (name, change) => {
  const { command, reused, write, lines } = project({ 'tools/load.py': '', 'limits.conf': '' });
  await command({}, {});
  expect(await reused()).toBe(2);
  write(change);
  await expect(reused()).rejects.toThrow(`was done with other code: ${name} changed`);
  expect(lines).toEqual([]);
});

test('a change during a command is reported, and no result is reused, even if the change is undone', async () => {
  const { command, reused, write, lines } = project();
  await command({}, forgetful, {});
  expect(lines).toEqual([expect.stringContaining('dist/notes.mjs changed while this command was running')]);
  write(notesProject());
  await expect(reused()).rejects.toThrow('was done with two versions: dist/notes.mjs changed');
});

test('a client program is part of the code', async () => {
  const yaml =
    'name: notes\nsummary: a store\nstart: { command: [kv] }\nclients: { command: [ruby, dist/client.rb], operations: [read] }\n';
  const { command, reused, directory } = project({ 'notes.yaml': yaml, 'dist/client.rb': '' });
  await command({});
  rmSync(join(directory, 'dist/client.rb'));
  await expect(reused()).rejects.toThrow('dist/client.rb changed');
});

test('new files that are not code do not block --resume', async () => {
  const { command, reused, write, lines } = project();
  const written = (n: number) => ({ 'nodes.conf': `${n}`, [`pid-${n}.lock`]: '', 'node.log': `${n}` });
  await command(written(1), written(2));
  write(written(3));
  expect(await reused()).toBe(2);
  expect(lines).toEqual([]);
});

test('a complete command removes the checkpoints of other code, and keeps those of its own', async () => {
  const { command, reused, write } = project();
  await command({});
  (await command()).remove();
  expect(await reused()).toBe(1);
  write(forgetful);
  (await command({})).remove();
  expect(await reused()).toBeUndefined();
});

test('a soak is not resumed with another program, and a later complete soak ends the refusals', async () => {
  const { soak, resumeSoak, write } = project();
  await soak({});
  expect(await resumeSoak()).toBeDefined();
  write(forgetful);
  await expect(resumeSoak()).rejects.toThrow('ran with other code: dist/notes.mjs changed');
  await soak({}, { id: '29990101T000000.000Z-1', state: 'ended' });
  expect(await resumeSoak()).toBeUndefined();
});

test('a soak that has counted seeds of two versions is never resumed', async () => {
  const { soak, resumeSoak, write } = project();
  await soak(forgetful);
  write(notesProject());
  await expect(resumeSoak()).rejects.toThrow('ran with two versions: dist/notes.mjs changed');
});
