import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { inBackground } from '../../support/in-background.ts';
import { nightly, nightlyFor } from '../../support/nightly.ts';
import { shortRun, sluggishProject } from '../run/sluggish.ts';

const search = 'campaign --system system.yaml --workload set --rate 30 --time-limit 6s --seed 1 --for 1s';

describe('data outside the directory', () => {
  const synced = sluggishProject('data-outside');
  const unsynced = sluggishProject('unsynced-outside');
  const unreached = sluggishProject('unsynced-outside', 'allowWrites: [data]');
  const power = `${shortRun} --nemesis power`;
  // Otherwise its replicas would restore what a node has lost.
  const file = join(unsynced.cwd, 'system.yaml');
  const alone = readFileSync(file, 'utf8').replace('sizes: [3]', 'sizes: [1]').replace('[name != $$.node]', '');
  writeFileSync(file, alone);

  test('survives a power loss if it is synced', async () => {
    const { code, stdout } = await synced.faultline(power);
    expect(code, stdout).toBe(0);
  });

  nightlyFor('off').each(['on', 'off'])('is lost otherwise, with namespaces %s', async (FAULTLINE_NAMESPACES) => {
    const { code, stdout } = await unsynced.faultline(power, { FAULTLINE_NAMESPACES });
    expect([code, stdout]).toEqual([1, expect.stringContaining('lost')]);
  });

  test("keeps a disk fault from passing if it is in the machine's own files", async () => {
    const { code, stdout } = await unreached.faultline(power);
    expect([code, stdout]).toEqual([2, expect.stringContaining('blind (missed-fault)')]);
  });
});

describe('a log that all nodes append to', () => {
  const { faultline } = sluggishProject('log-outside');

  nightlyFor('power').each(['power', 'partition'])('does not void %s', async (fault) => {
    const { code, stdout } = await faultline(`${shortRun} --nemesis ${fault}`);
    expect(code, stdout).toBe(0);
  });
});

describe('a file that carries data between nodes', () => {
  const { faultline } = sluggishProject('shared-file');

  nightlyFor('off').each(['on', 'off'])('voids a partition, with namespaces %s', async (FAULTLINE_NAMESPACES) => {
    const { code, stdout } = await faultline(`${shortRun} --nemesis partition`, { FAULTLINE_NAMESPACES });
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/reads \S+n1\/additions, which n1 changes/);
    expect(code).toBe(2);
  });

  test('makes a search omit the faults on links, so that it cannot pass', nightly, async () => {
    const { code, stdout, stderr } = await faultline(`${search} --details`);
    expect(stderr).toMatch(/left untested: partition, link \(n\d reads/);
    expect(stdout).toMatch(/partition, link would miss the system/);
    expect(code, stdout).toBe(2);
  });
});

describe('replicas that stay apart after a restart', () => {
  const ofCampaign = sluggishProject('apart');
  const campaign = inBackground(() =>
    ofCampaign.faultline(
      'campaign --system system.yaml --workload set --nemesis kill,pause --rate 30 --time-limit 5s --seed 1',
    ),
  );
  const ofKeep = sluggishProject('apart');
  const ofFix = sluggishProject('apart');

  test('can be kept as a test', nightly, async () => {
    const { faultline } = ofKeep;
    expect((await faultline(`${shortRun} --nemesis kill`)).code).toBe(2);
    const kept = await faultline('keep latest --name apart --shrink-time 140s');
    expect(kept.stdout, kept.stderr).toMatch(/It shows as no-convergence(, and needs|\.\sIts test injects) kill/);
    expect(await faultline('test')).toMatchObject({ code: 2, stdout: expect.stringMatching(/still\s+differed/) });
  });

  // The number of replays that confirm a fix depends on the measured rate. A stored finding fixes that number, whereas a
  // short measurement on a busy machine can demand dozens.
  test('keep their test suspect until they are accepted or fixed', nightly, async () => {
    const { cwd, faultline } = ofFix;
    cpSync(join(import.meta.dirname, '../../testdata/kept-suspect'), join(cwd, 'faultline-findings'), {
      recursive: true,
    });
    expect(await faultline('test')).toMatchObject({ code: 2, stdout: expect.stringMatching(/still\s+differed/) });

    expect((await faultline('keep apart --accept known')).code).toBe(0);
    expect((await faultline('test')).code).toBe(0);

    writeFileSync(join(cwd, 'faultline-accepted.yaml'), '');
    const file = join(cwd, 'system.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace('default: apart', 'default: none'));
    const after = await faultline('test');
    expect(after.code, after.stdout).toBe(0);
  });

  test('are replayed by a campaign, which names the fault that is enough', async () => {
    const { code, stdout } = await campaign();
    expect(stdout).toMatch(/suspect \(no-convergence\)/);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain('It showed again in a replay with only kill.');
    expect(stdout).toMatch(/if a bug +progress: \{ within: \d+s \}\n +if meant +excludeFaults: \[kill\]/);
    expect(code).toBe(2);
  });
});
