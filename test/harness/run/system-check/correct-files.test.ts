import { describe, expect, test } from 'vitest';
import { findingsOf, leader, mistakesIn, type Script, storeFile } from './scripted-cluster.ts';

const single = { nodes: ['n1'] };
const refusal = { status: 400, body: { error: 'invalid' } };

async function deadAndPaused(script: Script) {
  const findings = await findingsOf(storeFile(), { ...single, ...script });
  expect(mistakesIn(findings)).toEqual([]);
  return findings.find(({ shows }) => shows.includes('paused node'))!;
}

describe('an outcome that faultline derives is not a mistake of the file', () => {
  test('with TLS, a client that connected before the pause tests the paused node', async () => {
    expect(await deadAndPaused({ handshake: 'per-connection' })).not.toHaveProperty('notTried');
  });

  test('if no request reaches the paused node, the check reports that it was not tried', async () => {
    expect((await deadAndPaused({ handshake: 'per-request' })).notTried).toMatch(/no write reached the paused node/);
  });

  test('a proxy resets the connection to a dead node', async () => {
    expect((await deadAndPaused({ resetsWhenDead: true })).note).toMatch(/dead node is unknown.*reset/);
  });
});

describe('keys and values', () => {
  test('keys are short, have only letters and digits, and are not valid base64', async () => {
    const keys = new Set<string>();
    const findings = await findingsOf(storeFile(), { respond: ({ key }) => void keys.add(key) });
    expect(mistakesIn(findings)).toEqual([]);
    expect(keys.size).toBeGreaterThan(10);
    for (const key of keys) expect(key).toMatch(/^[a-z][a-z0-9]{12}$/);
  });

  test.each([
    ['large numbers', (value: unknown) => typeof value === 'number' && value < 2 ** 31],
    ['strings', (value: unknown) => typeof value === 'number'],
    ['long strings', (value: unknown) => JSON.stringify(value).length < 1000],
  ])('a store that rejects %s gets a note', async (kind, accepts) => {
    const findings = await findingsOf(storeFile(), {
      ...single,
      respond: ({ body }) => (body === undefined || accepts((body as { value: unknown }).value) ? undefined : refusal),
    });
    expect(mistakesIn(findings)).toEqual([]);
    expect(findings.flatMap(({ note }) => note ?? [])).toEqual([expect.stringMatching(`^${kind} do not work`)]);
  });
});

describe('wrong rules are still mistakes', () => {
  test.each(['{ failed: body }', '{ when: status = 504, failed: body }', '{ when: status >= 500, ok: true }'])(
    '%s',
    async (rule) => {
      const findings = await findingsOf(storeFile({ shared: [`  - ${rule}`] }), { handshake: 'per-connection' });
      expect(mistakesIn(findings)).toEqual([expect.stringMatching(/HTTP 504 to a write counts as (failed|ok)/)]);
    },
  );

  test.each([
    ['names a timeout', 'request timed out', /may still take effect/],
    ['follows a write that takes effect', 'unavailable', /took effect/],
  ])('a failed rule for a response that %s', async (_, error, message) => {
    const file = storeFile({
      status: ['  leads: body.role = "leader"'],
      shared: [`  - { when: status = 503, failed: '"no leader"' }`],
    });
    const findings = await findingsOf(file, {
      respond({ node, hasMajority }, serve) {
        if (hasMajority || node !== leader) return undefined;
        serve();
        return { status: 503, body: { error } };
      },
    });
    expect(mistakesIn(findings)).toEqual([expect.stringMatching(message)]);
  });
});
