import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { faultline, temporaryStore } from '../../support/command-line.ts';
import { nightly } from '../../support/nightly.ts';

const file = join(import.meta.dirname, 'plain-rest/rest.yaml');
const store = temporaryStore();
afterAll(() => store.remove());

test('the file of a server that responds with bare values and statuses has no mistake', async () => {
  const { code, stdout } = await faultline('system', 'check', file);
  expect(stdout).not.toMatch(/^no {2}/m);
  expect(code).toBe(0);
});

test(
  'a file that misreads most responses yields neither a violation nor a pass, and the line is reported',
  nightly,
  async () => {
    const asked = ['--system', file, '--option', 'numbers=text', '--workload', 'register', '--nemesis', 'none'];
    const { stdout, stderr } = await faultline('run', '--json', ...asked, '--time-limit', '2s', '--store', store.path);
    const { verdict, why } = stdout === '' ? { verdict: 'none', why: stderr } : JSON.parse(stdout);
    expect(why).toMatch(
      /^[\d,]+ responses to read were not recognised.*rest\.yaml:9:\d+: read returned the string "\d+"/,
    );
    expect(verdict).toBe('undecided');
  },
);
