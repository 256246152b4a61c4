/** Plants random secrets in every input of a system that repeats them, and searches everything that faultline leaves. */
import { copyFileSync, globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { start, temporaryStore } from '../../../support/command-line.ts';
import { checkpointed, QueueServer, serverProgram, until } from '../../../support/queue-server.ts';

const tokenPlaces = [
  'file',
  'inherited',
  'declared',
  'variable',
  'url',
  'argument',
  'option',
  'unused',
  'header',
  'query',
  'response',
] as const;
/** These secrets are words in lower case. */
const wordPlaces = ['fileWord', 'localWord', 'fileUrl', 'inheritedWord', 'inheritedUrl', 'password'] as const;
const places = [...tokenPlaces, ...wordPlaces];
type Secrets = Record<(typeof places)[number], string>;

const secret = fc
  .tuple(fc.constantFrom('', 'sk_test_', 'Zq-'), fc.stringMatching(/^[A-Z]\d[a-zA-Z\d]{14,30}$/, { size: 'medium' }))
  .map((parts) => parts.join(''));
const word = fc.stringMatching(/^[a-z]{8,14}$/);
const oneEach = (value: fc.Arbitrary<string>, { length }: readonly string[]) =>
  fc.uniqueArray(fc.noBias(value), { minLength: length, maxLength: length });
const secrets = fc
  .tuple(oneEach(secret, tokenPlaces), oneEach(word, wordPlaces))
  .map((values) => Object.fromEntries(values.flat().map((value, at) => [places[at], value])) as Secrets);

function systemWith({ variable, url, argument, option, unused, header, query, response }: Secrets): object {
  const path = `/{{key}}?api_key=${query}`;
  return {
    name: 'talkative',
    summary: 'a register that repeats its secrets',
    secrets: ['TALK_DECLARED'],
    options: {
      behavior: { summary: 'how it fails', default: 'refuses', values: ['refuses', 'crashes', 'unready'] },
      password: { summary: 'a secret', default: unused, values: [unused, option] },
      passphrase: { summary: 'another secret', default: '1' },
    },
    start: {
      command: ['node', 'talkative.mjs', '{{clientPort}}', '{{options.behavior}}', '-a', argument],
      environment: {
        TALK_A: variable,
        TALK_B: `amqp://app:${url}@broker.invalid`,
        TALK_C: '{{options.password}}',
        TALK_D: '{{options.passphrase}}',
      },
      nodes: 1,
    },
    status: { request: { path: '/status' } },
    headers: { authorization: `Bearer ${header}`, 'x-echo': [...response].reverse().join('') },
    operations: {
      read: { request: { path }, answers: [{ when: 'status = 200', ok: 'body.value' }] },
      write: {
        request: { method: 'PUT', path, body: { value: '{{value}}' } },
        answers: [{ when: 'status = 200', ok: true }],
      },
    },
  };
}

class Project {
  readonly #folder = temporaryStore();
  readonly #secrets: Secrets;
  readonly #outputs: string[] = [];
  readonly options: string[];

  constructor(planted: Secrets) {
    onTestFinished(this.#folder.remove);
    this.#secrets = planted;
    this.options = ['--option', `password=${planted.option}`];
    writeFileSync(this.path('talkative.yaml'), stringify(systemWith(planted)));
    const hook = `https://hooks.invalid/${planted.fileUrl}`;
    // The last values are words of faultline's own output.
    const lines = [
      `export TALK_E="${planted.file}"`,
      `TALK_F=${planted.fileWord}`,
      `TALK_G=${hook}`,
      'A=violation',
      'B_PASSWORD=crashed',
    ];
    writeFileSync(this.path('.env'), lines.join('\r\n'));
    writeFileSync(this.path('.env.local'), `TALK_H='${planted.localWord}' # of this machine\n`);
    copyFileSync(join(import.meta.dirname, 'talkative.mjs'), this.path('talkative.mjs'));
  }

  path(name: string): string {
    return join(this.#folder.path, name);
  }

  start(line: string, ...args: string[]) {
    const { inherited, declared, inheritedWord, inheritedUrl, password } = this.#secrets;
    const env = {
      TALK_INHERITED: inherited,
      TALK_DECLARED: declared,
      TALK_I: inheritedWord,
      TALK_J: `https://hooks.invalid/?id=${inheritedUrl}`,
      TALK_PASSWORD: password,
    };
    const command = start([...line.split(' '), ...args], { cwd: this.#folder.path, env });
    const ended = command.ended.then((result) => {
      this.#outputs.push(result.stdout, result.stderr);
      return result;
    });
    return { ...command, ended };
  }

  read(pattern: string): string {
    return globSync(this.path(pattern))
      .map((path) => readFileSync(path, 'utf8'))
      .join('');
  }

  /** The places whose secrets appear in an output, in a file other than the system file and its `.env` files, or in `more`. */
  leaks(...more: string[]): string[] {
    const files = readdirSync(this.#folder.path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && !['talkative.yaml', '.env', '.env.local'].includes(entry.name))
      .map((entry) => [entry.name, unpacked(readFileSync(join(entry.parentPath, entry.name), 'latin1'))] as const);
    const texts = [...files, ...[...this.#outputs, ...more].map((text) => ['output', text] as const)];
    return places.flatMap((place) =>
      texts.filter(([, text]) => text.includes(this.#secrets[place].slice(-12))).map(([name]) => `${place} in ${name}`),
    );
  }
}

/** With the compressed data of a page. */
function unpacked(text: string): string {
  const data = /id="data">([^<]+)/.exec(text)?.[1];
  return data === undefined ? text : text + inflateRawSync(Buffer.from(data, 'base64')).toString('latin1');
}

const load = '--system talkative.yaml --workload register --nemesis none --rate 50';
const timeout = 240_000;

function forSecrets(check: (project: Project) => Promise<void>): Promise<void> {
  const property = fc.asyncProperty(secrets, (planted) => check(new Project(planted)));
  return fc.assert(property, { numRuns: Number(process.env.FAULTLINE_SWEEP ?? 1), endOnFailure: true });
}

test('a crash, its JUnit file, its export and its kept test have no secret', { timeout }, () =>
  forSecrets(async (project) => {
    const crash = `run ${load} --seed 1 --time-limit 1s --option behavior=crashes --junit junit.xml`;
    const { stdout } = await project.start(crash, ...project.options).ended;
    expect(stdout).toContain('cannot use');
    expect(stdout).toContain('violation: n1 crashed');
    expect(project.read('junit.xml')).toContain('***');
    expect((await project.start('export latest --format issue').ended).stdout).toContain('TALK_A=***');
    const kept = await project.start('keep latest', ...project.options).ended;
    expect(kept.code, kept.stderr).toBe(0);
    expect((await project.start('test', ...project.options).ended).stdout).toContain('cannot use');
    expect(project.leaks()).toEqual([]);
  }),
);

test('the response of a node that is not ready has no secret', { timeout }, () =>
  forSecrets(async (project) => {
    const unready = `run ${load} --option behavior=unready --ready-within 20s`;
    expect((await project.start(unready, ...project.options).ended).stdout).toMatch(/HTTP\s+500\s+\*{3}/);
    expect(project.leaks()).toEqual([]);
  }),
);

test('a killed run has its log and its history, without secrets', { timeout }, () =>
  forSecrets(async (project) => {
    const { child, ended } = project.start(`run ${load} --time-limit 5m`, ...project.options);
    await until(() => project.read('store/*/*/n1.log').includes('refused') || child.exitCode !== null);
    child.kill('SIGKILL');
    await ended;
    expect(project.read('store/*/*/n1.log')).toMatch(/\*{3}( 1)?\nprinted slowly\n/);
    expect(project.read('store/*/*/history.jsonl')).toContain(String.raw`\"password\":\"***\"`);
    expect(project.leaks()).toEqual([]);
  }),
);

test('a checkpoint and a record of seeds have no secret, and the campaign can be resumed', { timeout }, () =>
  forSecrets(async (project) => {
    const campaign = `campaign ${load} --time-limit 1s --seed 1 --for 5m --jobs 1`;
    const first = project.start(campaign, ...project.options);
    await until(() => checkpointed(project.path('store')).length > 0 || first.child.exitCode !== null);
    first.child.kill('SIGINT');
    await first.ended;
    expect(project.read('store/.resume/*')).toContain('"password":"***"');
    expect(project.leaks()).toEqual([]);
    const resumed = project.start(`${campaign} --resume`, ...project.options);
    await resumed.said('resuming');
    resumed.child.kill('SIGINT');
    await resumed.ended;
    const seeds = `simulate ${load} --time-limit 2s --seeds 1..2 --shard 1/2 --jobs 1 --option behavior=crashes`;
    await project.start(seeds, ...project.options).ended;
    expect(project.read('store/campaigns/*/seeds.json')).toContain('"password":"***"');
    expect(project.leaks()).toEqual([]);
  }),
);

test.skipIf(serverProgram === undefined)('a queue carries no secret option', { timeout }, () =>
  forSecrets(async (project) => {
    await using server = await QueueServer.start();
    writeFileSync(project.path('faultline.config.mjs'), "export default { systems: ['./talkative.yaml'] };\n");
    const passphrase = ['--option', 'passphrase=918273645501'];
    const worker = project.start(`worker --queue ${server.url} --jobs 1`, ...passphrase);
    try {
      const seeds = `simulate ${load.replace('.yaml', '')} --time-limit 2s --seeds 1..1 --no-shrink --queue ${server.url}`;
      const { stdout, stderr } = await project.start(
        `${seeds} --option behavior=crashes`,
        ...project.options,
        ...passphrase,
      ).ended;
      expect(stdout, stderr).toContain('cannot use');
    } finally {
      worker.child.kill('SIGINT');
      await worker.ended;
    }
    expect(server.journal).toContain('"passphrase":"***"');
    expect(server.journal).not.toContain('918273645501');
    expect(project.leaks(server.journal)).toEqual([]);
  }),
);
