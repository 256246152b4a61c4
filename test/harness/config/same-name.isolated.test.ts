import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { defineSystem } from '../../../harness/api/index.ts';
import { settingsOf } from '../../../harness/api/run.ts';
import { activateConfig } from '../../../harness/config/in-use.ts';
import { systemNamed } from '../../../harness/config/systems.ts';
import { temporaryStore } from '../../support/command-line.ts';

const systemFile = `
name: mine
summary: from the config
start: { command: [server, '{{clientPort}}'], nodes: 1 }
operations:
  read: { request: { path: / }, answers: [{ when: status = 200, ok: body }] }
`;

test('a name selects the system of the config, also after a call with an object of that name', async () => {
  const project = temporaryStore();
  onTestFinished(project.remove);
  const config = join(project.path, 'faultline.config.mjs');
  writeFileSync(join(project.path, 'mine.yaml'), systemFile);
  writeFileSync(config, "export default { systems: ['mine.yaml'] };");
  await activateConfig(config, async () => ({}));
  const object = defineSystem({
    name: 'mine',
    summary: 'from the call',
    nodes: 1,
    start: ({ port }) => ['server', port],
    connect: () => ({}),
    operations: { read: async () => null },
  });

  settingsOf({ system: object });
  expect(systemNamed('mine').summary).toBe('from the call');
  settingsOf({ system: 'mine' });
  expect(systemNamed('mine').summary).toBe('from the config');
});
