import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { race } from '../../../../../harness/api/index.ts';
import { faultline, temporaryStore } from '../../../../support/command-line.ts';
import { canRun } from './suite/installed.ts';
import { groups } from './suite/suite.ts';

const store = temporaryStore();
const projects = temporaryStore();
afterAll(store.remove);
afterAll(projects.remove);

const command = [process.execPath, join(import.meta.dirname, 'scope-app.mjs')];
const port = { PORT: '{{clientPort}}' };
const redis = { REDIS_URL: '{{urls.cache}}' };
const route = (path: string) => ({ method: 'POST', path, webhook: { to: 'app', path: `${path}/done` } });
const twice = (path: string) => ({ concurrent: [1, 2].map(() => ({ method: 'POST', path })) });

function systemFile(name: string, environment: object, more: object = {}): string {
  const roles = {
    cache: { service: 'redis' },
    mail: { mock: { send: route('/send'), unused: route('/unused') } },
    search: { command, environment: port },
    app: { command, dependsOn: ['cache', 'mail', 'search'], environment: { ...port, ...redis, ...environment } },
    ...more,
  };
  const races = { everything: twice('/everything'), plain: twice('/plain') };
  const path = join(projects.path, name, 'system.yaml');
  mkdirSync(join(projects.path, name));
  writeFileSync(path, JSON.stringify({ name, summary: name, roles, clientsUse: 'app', races }));
  return path;
}

describe.runIf(process.platform === 'linux' && canRun(groups.redis!))('a pass', () => {
  test('names what it did not race in every output, and stays a pass if strict', async () => {
    const system = systemFile(
      'extras',
      { EXTRAS: 'yes', DIRECTORY: '{{directory}}', MAIL_URL: '{{urls.mail}}', SEARCH: '{{addresses.search[0]}}' },
      { worker: { command, ports: 0, dependsOn: ['cache'], environment: redis } },
    );
    const junit = join(store.path, 'junit.xml');
    const { code, stdout } = await faultline(
      'race',
      '--system',
      system,
      '--strict',
      '--preemptions',
      '1',
      '--store',
      store.path,
      '--junit',
      junit,
    );
    expect(code, stdout).toBe(0);
    expect(stdout).toMatch(/\ss\n {2}not raced: jobs of the role worker/);
    const stored = (name: string): string => readFileSync(join(store.path, 'latest', name), 'utf8');
    const [everything, plain] = JSON.parse(stored('races.json')).results;
    expect(everything.notRaced).toEqual([
      expect.stringContaining('jobs of the role worker'),
      'background work inside app, on cache/reminders',
      'jobs enqueued in cache/queue:mail',
      'webhook POST /send/done, which was always rejected; see the logs',
      expect.stringMatching(/requests: \S+\/shop.db, export.csv and \{\{directory}}\/upload.txt$/),
      "any data in the role search, which has no 'service'",
    ]);
    expect(plain.notRaced.join()).not.toMatch(/enqueued|webhook|files/);
    expect(stored('report.html')).toContain('Not raced:</strong> jobs of the role worker');
    expect(readFileSync(junit, 'utf8')).toContain('not raced: jobs of the role worker');
  });

  test('does not name logs, unused roles, plain lists, or the files of a start and of the tests', async () => {
    const send = `fetch(process.env.FAULTLINE_URL + '/plain', { method: 'POST' })`;
    const record = `'${process.execPath}' -e "${send}" > '${projects.path}/plain/results.txt'`;
    const { races, explanation } = await race({ system: systemFile('plain', {}), record, store: store.path });
    expect(races).toMatchObject([{ verdict: 'pass', notRaced: [] }]);
    expect(explanation).not.toContain('not raced');
  });
});
