import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryStore } from '../../../../../../support/command-line.ts';

const sent = ['/cards?a=1', '/apiary', '/api/cards', '/api?a=1'];
const prefixed = ['/api/cards?a=1', '/api/apiary', '/api/cards', '/api?a=1'];
const script = `import begin from './harness/extensions/web-apps/race/derive/tests/hooks/recorder.cjs';
for (const path of ${JSON.stringify(sent)}) await begin({ path });`;

test.each([
  [undefined, sent],
  ['api', prefixed],
  ['/api/', prefixed],
])('the paths that the Node.js hook reports with the prefix %j', async (prefix, expected) => {
  const { path, remove } = temporaryStore();
  onTestFinished(remove);
  const reported: string[] = [];
  const server = createServer((socket) =>
    createInterface(socket).once('line', (line) => {
      reported.push(JSON.parse(line).path);
      socket.end('\n');
    }),
  );
  onTestFinished(() => void server.close());
  const env = { FAULTLINE_RECORDER: join(path, 's'), FAULTLINE_PATH_PREFIX: prefix };
  await once(server.listen(env.FAULTLINE_RECORDER), 'listening');
  await execa(process.execPath, ['--input-type=module', '-e', script], { env });
  expect(reported).toEqual(expected);
});
