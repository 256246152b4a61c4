/** Each request reads one cell, and then writes a function of what it has read. */
import { expect, test } from 'vitest';
import { Specification } from '../../../../../../harness/extensions/web-apps/checker/specification.ts';
import { rowsReply, success } from '../../../../../../harness/extensions/web-apps/databases/statements/summary.ts';
import { explainMismatch } from '../../../../../../harness/extensions/web-apps/race/explain/explain.ts';
import type { Move } from '../../../../../../harness/extensions/web-apps/race/explain/moves.ts';
import { Redaction } from '../../../../../../system-under-test/define/setup/redaction.ts';

const names = ['alice', 'bob'];
const orders = [
  [0, 1],
  [1, 0],
];

interface Program<T> {
  readonly column: string;
  readonly start: T;
  readonly handlers: readonly ((value: T) => T)[];
}

function execute<T extends number | string>({ column, start, handlers }: Program<T>, lanes: readonly number[]) {
  let value = start;
  const seen = new Map<number, T>();
  const moves = lanes.map((lane, line): Move => {
    const isWrite = seen.has(lane);
    if (isWrite) value = handlers[lane]!(seen.get(lane)!);
    else seen.set(lane, value);
    const text = isWrite ? `update t set ${column} = $1 where id = 1` : 'select * from t where id = 1';
    return {
      lane,
      line,
      repliedAt: line,
      text,
      shape: text,
      parameters: isWrite ? [value] : [],
      role: 'db',
      protocol: 'postgres',
      kind: isWrite ? 'write' : 'read',
      reads: [],
      writes: [],
      enqueues: false,
      isInTransaction: false,
      reply: isWrite
        ? success('UPDATE 1')
        : rowsReply(1, [
            ['id', 1],
            ['a', 0],
            ['b', 0],
            [column, value],
          ]),
    };
  });
  const change = { role: 'db', table: 't', before: { id: 1, [column]: start }, after: { id: 1, [column]: value } };
  const responses = names.map(() => ({ kind: 'ok' as const, status: 204, body: null }));
  return { moves, outcome: { responses, changes: value === start ? [] : [change], startMs: 0, endMs: 1 } };
}

/** Both read, and alice writes last. Undefined if that is legal. */
function explain<T extends number | string>(program: Program<T>, hasLateWork = false, redact = (text: string) => text) {
  const runs = orders.map((order) =>
    execute(
      program,
      order.flatMap((lane) => [lane, lane]),
    ),
  );
  const serial = runs.map(({ outcome }, at) => ({ ...outcome, order: orders[at]! }));
  const { moves, outcome } = execute(program, [0, 1, 1, 0]);
  const judgement = new Specification([...serial, ...serial], []).judge(outcome);
  const lines = moves.map(({ lane }) => ({ request: lane, kind: 'statement' as const, text: '' }));
  const scene = {
    names,
    evidence: { lines },
    moves,
    outcome,
    serial,
    usual: runs.map((run) => run.moves),
    hasLateWork,
  };
  return judgement.isLegal ? undefined : explainMismatch(scene, 'lost update', judgement, new Redaction(redact));
}

const functions: ((n: number) => number)[] = [
  (n) => n + 1,
  (n) => n - 1,
  (n) => 2 * n,
  (n) => 7 - n,
  (n) => n,
  () => 4,
];

test('every value in the sentence is the one that arithmetic gives', () => {
  let explained = 0;
  for (const start of [0, 3])
    for (const alice of functions)
      for (const bob of functions) {
        const sentence = explain({ column: 'n', start, handlers: [alice, bob] })?.explanation?.sentence;
        const legal = new Set([bob(alice(start)), alice(bob(start))]);
        expect(sentence === undefined).toBe(legal.has(alice(start)));
        if (sentence === undefined) continue;
        explained++;
        const writes =
          alice(start) === bob(start)
            ? `, and both set it to ${bob(start)}`
            : `; bob set \`n\` to ${bob(start)}, then alice set \`n\` to ${alice(start)}`;
        expect(sentence).toBe(
          `Both requests read \`n\` = ${start}${writes}: \`t.n\` is ${alice(start)}, but ${[...legal].join(' or ')} in any serial order.`,
        );
      }
  expect(explained).toBeGreaterThan(25);
});

test('with jobs, it speaks only of the orders that were tried', () => {
  const { explanation } = explain({ column: 'n', start: 0, handlers: [functions[0]!, functions[0]!] }, true)!;
  expect(explanation!.sentence).toMatch(/but 2 in the serial orders that were tried\.$/);
});

test.each([
  ['password', 'hunter'],
  ['api_token', 'hunter'.repeat(400)],
  ['note', `declared-${'hunter'.repeat(20)}`],
])('no part of a credential in %s is shown', (column, start) => {
  const handlers = ['-a', '-b'].map((suffix) => (value: string) => value + suffix);
  const shown = JSON.stringify(
    explain({ column, start, handlers }, false, (text) => text.replaceAll(/declared-(hunter){20}/g, '***')),
  );
  expect(shown).toContain('***');
  expect(shown).not.toContain('hunt');
});

test('of the columns that an ORM assigns, the sentence names the state that changed', () => {
  const program = { column: 'state', start: 'new', handlers: [() => 'done', () => 'done'] };
  const run = execute(program, [0, 1, 1, 0]);
  const text = 'update t set a = 0, b = 0, state = $1 where id = 1';
  const moves = run.moves.map((move) => (move.kind === 'write' ? { ...move, text, shape: text } : move));
  const responses = run.outcome.responses.with(1, { kind: 'ok', status: 208, body: null });
  const serial = [{ ...run.outcome, responses, order: [0, 1] }];
  const judgement = new Specification([...serial, ...serial], []).judge(run.outcome);
  const lines = moves.map(({ lane }) => ({ request: lane, kind: 'statement' as const, text: '' }));
  const scene = { names, evidence: { lines }, moves, outcome: run.outcome, serial, usual: [], hasLateWork: false };
  const explained = !judgement.isLegal && explainMismatch(scene, 'check-then-act', judgement, new Redaction(String));
  expect(JSON.stringify(explained)).toContain("read `state` = 'new'");
});
