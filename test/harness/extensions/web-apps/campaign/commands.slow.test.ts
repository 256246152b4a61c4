import { once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { readRaceRecord } from '../../../../../harness/store/race-record.ts';
import { faultline, start, temporaryStore } from '../../../../support/command-line.ts';
import { nightly } from '../../../../support/nightly.ts';
import { checkpointed, QueueServer, serverProgram, startWorker } from '../../../../support/queue-server.ts';
import { canRun } from '../race/suite/installed.ts';
import { all, definitionOf, groups, pair, sequentially } from '../race/suite/suite.ts';

const project = temporaryStore();
const stores = temporaryStore();
afterAll(project.remove);
afterAll(stores.remove);
const at = (name: string): string => join(stores.path, name);

function write(name: string, text: string): string {
  writeFileSync(join(project.path, name), text);
  return join(project.path, name);
}

const group = groups['postgres-isolation']!;
const { directory, ...definition } = definitionOf(group);
const races = { locked: pair('deposit?lock=for update'), lost: pair('deposit') };
const text = JSON.stringify({ ...definition, summary: 'jobs', races }).replaceAll(/\w+\.mjs/g, `${directory}/$&`);
const system = write('system.yaml', text);
const config = ['--config', write('faultline.config.mjs', "export default { systems: ['system.yaml'] };")];
const race = (store: string, ...more: string[]): string[] => ['race', ...config, '--store', at(store), ...more];
const resultsIn = (store: string) => readRaceRecord(at(`${store}/latest/races.json`)).results;
const lost = { verdict: 'violation', why: 'lost update in accounts.balance' };
const expected = [
  { race: 'locked', verdict: 'pass' },
  { race: 'lost', ...lost },
];
const directoriesIn = (store: string) => readdirSync(at(`${store}/suite-races-none`)).filter((one) => one !== 'latest');

describe.runIf(canRun(group))('races as jobs', () => {
  test('shards are merged, and even an empty one must not be missing', async () => {
    for (const index of [1, 2])
      expect((await faultline(...race(`shard${index}`, 'locked', '--shard', `${index}/2`))).code).toBe(0);
    const merge = (...names: string[]) => faultline('merge', ...names.map(at), '--store', at('merged'));
    expect((await merge('shard1', 'shard2')).code).toBe(0);
    expect(resultsIn('merged')).toMatchObject(expected.slice(0, 1));
    expect(await merge('shard1')).toMatchObject({ code: 2, stdout: expect.stringContaining('missing: shard 2 of 2') });
  });

  test('--resume repeats only the interrupted race, and only with the same code', nightly, async () => {
    const { child, ended } = start(race('resumed'), { ownGroup: true });
    await once(child.stdout!, 'data');
    process.kill(-child.pid!, 'SIGINT');
    await ended;
    expect(checkpointed(at('resumed'))).toHaveLength(1);
    const [finished] = resultsIn('resumed');
    writeFileSync(system, `${text}\n# edited`);
    const refused = await faultline(...race('resumed', '--resume'));
    writeFileSync(system, text);
    expect(refused).toMatchObject({ code: 64, stderr: expect.stringContaining('system.yaml changed') });
    expect((await faultline(...race('resumed', '--resume', '--jobs', '2'))).code).toBe(1);
    expect(resultsIn('resumed')).toMatchObject([finished, lost]);
    expect(directoriesIn('resumed')).toHaveLength(1);
  });

  test('two jobs divide a recording', nightly, async () => {
    const { code, stderr } = await faultline(
      ...race('two', '--jobs', '2', '--record', sequentially(all('deposit', 'insert'))),
    );
    expect(code, stderr).toBe(1);
    expect(resultsIn('two')).toMatchObject([lost, { routes: [{ unexplored: 0 }, { unexplored: 0 }] }]);
  });

  test('two jobs do not share an existing server', async () => {
    writeFileSync(at('shared.yaml'), text.replace('"postgres"', '"postgres","url":"postgres://a@127.0.0.1:1/a"'));
    const refused = await faultline(...race('shared', '--system', at('shared.yaml'), '--jobs', '2'));
    expect(refused).toMatchObject({ code: 64, stderr: expect.stringContaining("existing server of role 'db'") });
  });

  test.runIf(serverProgram)("a worker executes a campaign's races, but no command of a submitter", async () => {
    await using server = await QueueServer.start();
    const worker = await startWorker(server.url, ...config, '--jobs', '4');
    onTestFinished(() => void worker.child.kill());
    writeFileSync(at('races.yaml'), 'races: all');
    const output = ['--store', at('campaign'), '--junit', at('junit.xml')];
    const done = await faultline('campaign', at('races.yaml'), ...config, ...output, '--queue', server.url);
    expect(done, done.stderr).toMatchObject({ code: 1, stdout: expect.stringContaining('faultline race lost') });
    expect(readFileSync(at('junit.xml'), 'utf8')).toMatch(
      /tests="2" failures="1".*"locked none 1".*"lost none 1".*"requests do not race"[^>]*><failure/s,
    );

    const refused = await faultline(...race('refused', '--record', `touch ${at('ran')}`, '--queue', server.url));
    expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining('with the same --record') });
    expect(readdirSync(stores.path)).not.toContain('ran');
  });
});
