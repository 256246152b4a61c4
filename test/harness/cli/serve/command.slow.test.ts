import { once } from 'node:events';
import { request } from 'node:http';
import { afterAll, expect, test } from 'vitest';
import { faultline, start, temporaryStore } from '../../../support/command-line.ts';

const store = temporaryStore();
afterAll(() => store.remove());

test('faultline serve prints its URL, rejects a port in use, and exits on Ctrl-C', async () => {
  const { child, ended } = start(['serve', '--port', '0', '--store', store.path]);
  const [line] = (await once(child.stdout!, 'data')) as [Buffer];
  const url = /^http:\/\/127\.0\.0\.1:(\d+)\/ /.exec(line.toString())!;
  const asked = request(url[0]!.trim()).end();
  const [answer] = await once(asked, 'response');
  expect(answer.statusCode).toBe(200);

  const second = await faultline('serve', '--port', url[1]!, '--store', store.path);
  expect(second).toMatchObject({ code: 3, stdout: '' });
  expect(second.stderr).toBe(
    `faultline: port ${url[1]} is already in use: choose another with --port, or use --port 0 to pick a free one\n`,
  );

  child.kill('SIGINT'); // with a connection open
  expect(await ended).toMatchObject({ code: 0, stderr: '' });
});

test('rejects an invalid port', async () => {
  const { code, stderr } = await faultline('serve', '--port', '70000', '--store', store.path);
  expect({ code, stderr }).toEqual({
    code: 64,
    stderr: "faultline: --port: expected an integer from 0 to 65535, got '70000'\n",
  });
});
