import { describe, expect, test } from 'vitest';
import type { HttpResponse } from '../../../../system-under-test/contract/http.ts';
import { findingsOf, leader, mistakesIn, type Script, storeFile } from './scripted-cluster.ts';

const leads = '  leads: body.role = "leader"';
const onlyLeader = [leads, '  onlyLeaderServes: true'];
const notLeader = { status: 421, body: { error: 'not the leader' } };
const rejecting = (response: HttpResponse): Script => ({
  respond: ({ node }) => (node === leader ? undefined : response),
});

/** The file with the lines of the advice pasted where the advice puts them. */
function following(advice: string, status: readonly string[]): string {
  const lines = advice.split('\n').filter((line) => line.startsWith('  '));
  const rules = lines.filter((line) => line.startsWith('  - '));
  return storeFile({
    status: [...status, ...lines.filter((line) => !rules.includes(line))],
    [advice.includes('top-level') ? 'shared' : 'first']: rules,
  });
}

describe.each([
  ['with leads', [leads]],
  ['without leads', []],
])('the advice for a rejection fixes a file %s', (_, status) => {
  test.each<[HttpResponse, string]>([
    [{ status: 421, body: { leader: 'n2', error: 'not leader' } }, 'status = 421 and body.error = "not leader"'],
    [{ status: 400, body: { errors: ["n1 isn't active: ask 10.0.0.2:80"] } }, 'status = 400 and $contains('],
    [
      { status: 503, body: undefined, text: 'node is not the leader, try n2\n' },
      'status = 503 and $contains($string(body), "node is not the leader")',
    ],
    [{ status: 500, body: { error: { code: 10107 } } }, 'status = 500 and body.error.code = 10107'],
    [{ status: 503, body: { leader: 'alpha' } }, 'status = 503 and $exists(body.leader)'],
    [{ status: 503, body: undefined, headers: { 'x-leader': 'n2' } }, 'status = 503 and $exists(headers.`x-leader`)'],
    [{ status: 409, body: undefined }, "'status = 409'"],
    [{ status: 200, body: { ok: false, error: 'ELSEWHERE' } }, 'status = 200 and body.error = "ELSEWHERE"'],
  ])('%j', async (response, condition) => {
    const mistakes = mistakesIn(await findingsOf(storeFile({ status }), rejecting(response)));
    expect(mistakes).toEqual([expect.stringContaining(condition)]);
    const fixed = await findingsOf(following(mistakes[0]!, status), rejecting(response));
    expect(mistakesIn(fixed)).toEqual([]);
    expect(fixed[0]).toEqual({ shows: expect.stringContaining('clients find the leader'), mistake: undefined });
  });
});

test('other errors with the status of a success become unknown', async () => {
  const [advice] = mistakesIn(await findingsOf(storeFile(), rejecting({ ...notLeader, status: 200 })));
  expect(advice).toContain("- { when: '$exists(body.error)', unknown: body }");
});

test('a file that has the rule lacks only onlyLeaderServes', async () => {
  const file = storeFile({ status: [leads], shared: ['  - { when: status = 421, failed: body }'] });
  const mistakes = mistakesIn(await findingsOf(file, rejecting(notLeader)));
  expect(mistakes).toEqual([expect.stringMatching(/\nTo make clients search .*\n {2}onlyLeaderServes: true$/)]);
  expect(mistakes[0]).not.toContain('when:');
});

test('a rejected read that counts as an empty key is a mistake, although the rule for writes is right', async () => {
  const rule = '      - { when: $exists(body.error), failed: body }\n';
  const file = storeFile({ status: [leads] }).replace('    answers:\n', (line) => line + rule);
  const mistakes = mistakesIn(await findingsOf(file, rejecting({ ...notLeader, status: 200 })));
  expect(mistakes).toEqual([expect.stringMatching(/serves read; n1 replies .* counts as ok/)]);
});

test('followers that serve reads and reject writes by a rule get only a note', async () => {
  const findings = await findingsOf(storeFile({ shared: ['  - { when: status = 421, failed: body }'] }), {
    respond: ({ node, method }) => (node !== leader && method === 'PUT' ? notLeader : undefined),
  });
  expect(mistakesIn(findings)).toEqual([]);
  expect(findings[0]!.note).toContain('onlyLeaderServes: true');
});

test('a failed rule for a write that the follower forwards is a mistake', async () => {
  const file = storeFile({ status: onlyLeader, shared: ['  - { when: status = 421, failed: body }'] });
  const findings = await findingsOf(file, {
    respond: ({ node }, serve) => (serve() && node !== leader ? notLeader : undefined),
  });
  expect(mistakesIn(findings)).toEqual([expect.stringMatching(/write on n1 counts as failed, but took effect/)]);
});

test.each<[string, Script]>([
  ['every node rejects requests', { respond: () => notLeader }],
  ['one follower rejects requests', { respond: ({ node }) => (node === 'n1' ? notLeader : undefined) }],
  ['followers time out', rejecting({ status: 503, body: { error: 'timed out waiting for the leader' } })],
  [
    'followers forward a write and report an error',
    { respond: ({ node, method }, serve) => (serve() && node !== leader && method === 'PUT' ? notLeader : undefined) },
  ],
])('no rule is suggested if %s', async (_, script) => {
  const mistakes = mistakesIn(await findingsOf(storeFile({ status: [leads] }), script));
  expect(mistakes).not.toEqual([]);
  expect(mistakes.join()).not.toMatch(/when:|onlyLeaderServes/);
});
