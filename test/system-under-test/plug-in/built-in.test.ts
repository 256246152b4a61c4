import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { planCampaign } from '../../../harness/campaign/plan.ts';
import { writeProject } from '../../support/project.ts';

/** Runs a system's start script on a fake server of this version. Returns the server's arguments and etcd's variables. */
function settingsFor(system: string, version: string, optionValue = 'unset'): string[] {
  const file = readFileSync(new URL(`../../../system-under-test/plug-in/${system}.yaml`, import.meta.url), 'utf8');
  const cwd = writeProject({
    'start.sh': String(Object.values(parse(file).start.files)).replaceAll(/\{\{.*?\}\}/g, optionValue),
    server: `#!/bin/sh\ncase $1 in *version) echo '${version}' ;; *) echo "$@"; env | grep ^ETCD | sort ;; esac`,
  });
  chmodSync(join(cwd, 'server'), 0o755);
  const env = { PATH: process.env.PATH };
  return execFileSync('sh', ['start.sh', './server', 'serve'], { cwd, env, encoding: 'utf8' }).trim().split('\n');
}

test.each([
  ['3.4.23', 'ETCD_EXPERIMENTAL'],
  ['3.5.30', 'ETCD_EXPERIMENTAL'],
  ['3.6.0', 'ETCD'],
  ['3.7.1', 'ETCD'],
])('etcd %s gets its settings as %s', (version, prefix) => {
  const variables = [`${prefix}_COMPACTION_BATCH_LIMIT=50`, `${prefix}_SNAPSHOT_CATCHUP_ENTRIES=50`];
  expect(settingsFor('etcd', `etcd Version: ${version}`, '50')).toEqual(['serve', ...variables]);
  expect(settingsFor('etcd', `etcd Version: ${version}`)).toEqual(['serve']);
});

test.each([
  ['1.7.3', false],
  ['1.13.9', false],
  ['1.14.0', true],
  ['2.0.0', true],
])('Consul %s has a gRPC port to disable: %s', (version, hasPort) => {
  const expected = hasPort ? 'serve -hcl=ports { grpc_tls = -1 }' : 'serve';
  expect(settingsFor('consul', `Consul v${version}`)).toEqual([expected]);
});

test.each([
  ['nats', /power|,disk/, /kill/],
  ['gaggle', /kill|power/, /partition/],
  ['liferaft', /kill|power/, /partition/],
  ['sentinel', /kill|power|pause|partition/, /clock|slow-disk/],
])('the default campaign of %s stays within its documented limits', (system, excluded, kept) => {
  const { runs } = planCampaign({ system, file: undefined, shard: undefined, freshSeed: 1 });
  const faults = runs.map(({ plan }) => plan.nemesis).join();
  expect(faults).not.toMatch(excluded);
  expect(faults).toMatch(kept);
});
