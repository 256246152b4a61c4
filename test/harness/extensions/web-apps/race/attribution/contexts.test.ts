import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Contexts } from '../../../../../../harness/extensions/web-apps/race/attribution/contexts.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';

const store = temporaryStore();
afterAll(store.remove);

const limitMs = 3_600_000;

/** An application whose requests have each been answered with one activity open. */
function application() {
  const contexts = new Contexts(limitMs);
  const { path } = contexts.addLog('app1', join(store.path, 'log'));
  function request(activity: object) {
    const context = contexts.begin();
    const report = (line: object) => {
      appendFileSync(path, `${JSON.stringify({ context: context.id, ...line })}\n`);
      contexts.read();
    };
    report({ open: 'token', ...activity });
    contexts.onResponse(context);
    function finish() {
      // As if it had taken a while.
      Object.assign(context.open.get('token')!, { sinceMs: 0 });
      report({ close: 'token' });
    }
    return { context, finish, query: () => report({ parts: ['select 1'] }) };
  }
  return { contexts, request, path };
}

const thread = { what: 'thread notify' };

test('an activity that led to no statement is not awaited again, until one follows it', () => {
  const { contexts, request } = application();
  const first = request(thread);
  expect(contexts.hasOpenWork).toBe(true);
  first.finish();
  contexts.end();
  const second = request(thread);
  expect(contexts.hasOpenWork).toBe(false);
  expect(contexts.takeMissedWork()).toBeUndefined();
  second.query();
  expect(contexts.takeMissedWork()?.why).toContain('thread notify');
  second.finish();
  contexts.end();
  request(thread).finish();
  contexts.end();
  request(thread);
  expect(contexts.hasOpenWork).toBe(true);
});

test('a cancelled timer is awaited again, and one beyond the limit never', () => {
  const { contexts, request } = application();
  const timer = { what: 'timer at app.js:1', dueMs: Date.now() + limitMs / 2 };
  request(timer).finish();
  contexts.end();
  expect(contexts.isOpen(request(timer).context)).toBe(true);
  expect(contexts.isOpen(request({ ...timer, dueMs: Date.now() + 2 * limitMs }).context)).toBe(false);
});

test('the activities of a node end with it, and a damaged line is skipped', () => {
  const { contexts, request, path } = application();
  appendFileSync(path, '{"half a li\n');
  request(thread);
  contexts.onDown('app2');
  expect(contexts.hasOpenWork).toBe(true);
  contexts.onDown('app1');
  expect(contexts.hasOpenWork).toBe(false);
});
