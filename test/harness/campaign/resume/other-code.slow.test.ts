import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { faultline, type RunningCommand, start } from '../../../support/command-line.ts';
import { notesProject, notesServer, writeProject } from '../../../support/project.ts';
import { checkpointed, QueueServer, serverProgram, startWorker, until } from '../../../support/queue-server.ts';

const forgetful = { 'dist/notes.mjs': notesServer({ isForgetful: true }) };
const configIn = (directory: string): string[] => ['--config', join(directory, 'faultline.config.mjs')];
const notes = (directory: string): string[] => [
  ...['--system', 'notes', '--workload', 'register', '--nemesis', 'none', '--time-limit', '3s', '--rate', '50'],
  ...['--store', join(directory, 'store'), ...configIn(directory)],
];
const simulate = (directory: string, seeds: string, ...more: string[]): string[] => [
  ...['simulate', ...notes(directory), '--seeds', seeds, '--jobs', '1', '--no-shrink', ...more],
];

function stoppedAtEnd(command: RunningCommand): RunningCommand {
  onTestFinished(() => void command.child.kill('SIGKILL'));
  return command;
}

test.skipIf(serverProgram === undefined)(
  'workers with another build, or with one that changed, leave the jobs to a worker that has the right one',
  async () => {
    await using server = await QueueServer.start();
    const [here, edited] = [0, 1].map(() => writeProject({ ...notesProject(), ...forgetful })) as [string, string];
    const worker = async (directory: string) => stoppedAtEnd(await startWorker(server.url, ...configIn(directory)));
    const [ofOther, ofEdited] = await Promise.all([worker(writeProject(notesProject())), worker(edited)]);
    writeProject(notesProject(), edited);
    const submitter = stoppedAtEnd(start(simulate(here, '1..2', '--queue', server.url)));
    await ofOther.said('refusing the work');
    await ofEdited.said('changed after it started (dist/notes.mjs)');
    await submitter.said('changed after it started (dist/notes.mjs)');
    await worker(writeProject({ ...notesProject(), ...forgetful }));
    const { code, stderr } = await submitter.ended;
    expect(code, stderr).toBe(1);
    expect(stderr).not.toContain('machine failure');
    for (const { child, ended } of [ofOther, ofEdited]) {
      child.kill('SIGTERM');
      expect((await ended).stderr).toContain('after 0 jobs');
    }
  },
);

test('--resume refuses results of a program that changed during the command, until a command has started again', async () => {
  const directory = writeProject(notesProject());
  const first = stoppedAtEnd(start(simulate(directory, '1..1000000')));
  await until(() => checkpointed(join(directory, 'store')).length > 0 || first.child.exitCode !== null);
  writeProject({ 'dist/notes.mjs': `${notesServer()}// rebuilt\n` }, directory);
  first.child.kill('SIGINT');
  expect((await first.ended).stderr).toContain('dist/notes.mjs changed while this command was running');
  const resume = () => faultline(...simulate(directory, '1', '--resume'));
  expect(await resume()).toMatchObject({ code: 64, stderr: expect.stringContaining('dist/notes.mjs changed') });
  expect(await faultline(...simulate(directory, '1'))).toMatchObject({ code: 0 });
  expect(await resume()).toMatchObject({ code: 0 });
});

test('a run records its programs, and says that one changed while it ran', async () => {
  const rebuilds = "import { appendFileSync } from 'node:fs';\nappendFileSync(process.argv[1], '// rebuilt');\n";
  const directory = writeProject({
    ...notesProject(undefined, 'allowWrites: [dist]'),
    'dist/notes.mjs': rebuilds + notesServer(),
  });
  const { stdout, stderr } = await faultline('run', ...notes(directory), '--time-limit', '1s', '--json');
  expect(stderr).toContain('dist/notes.mjs changed during the run');
  const { dir, report } = JSON.parse(stdout);
  const { tested } = JSON.parse(readFileSync(join(dir, 'run.json'), 'utf8'));
  expect(tested).toMatchObject([{ name: 'dist/notes.mjs' }, { name: 'dist/notes.mjs, changed during the run' }]);
  expect(tested[0].digest).not.toBe(tested[1].digest);
  const [, packed] = /id="data">([^<]+)/.exec(readFileSync(report, 'utf8'))!;
  expect(inflateRawSync(Buffer.from(packed!, 'base64')).toString()).toContain(JSON.stringify(tested));
});
