import { afterAll, afterEach, describe, expect, test, vi } from 'vitest';
import { defineSystem, race } from '../../../../../../harness/api/index.ts';
import { silenceTitle, unawaitedTitle } from '../../../../../../harness/extensions/web-apps/race/jobs/work-log.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { nightly } from '../../../../../support/nightly.ts';
import { canRun } from '../suite/installed.ts';
import { evidence, pair } from '../suite/suite.ts';

const store = temporaryStore();
afterAll(store.remove);
afterEach(() => void vi.unstubAllEnvs());

async function resultsOf(paths: readonly string[], silence: string) {
  const roles = {
    db: { service: 'postgres' },
    app: {
      dependsOn: ['db'],
      command: [process.execPath, 'late-app.mjs'],
      environment: { PORT: '{{clientPort}}', DATABASE_URL: '{{urls.db}}' },
    },
  };
  const races = Object.fromEntries(paths.map((path, at) => [`race-${at}`, pair(path)]));
  const definition = { name: 'late', directory: import.meta.dirname, roles, clientsUse: 'app', races, silence };
  const result = await race({ system: defineSystem(definition as never), preemptions: 1, store: store.path });
  return result.races.map(({ verdict, why, limits }) => [`${verdict}: ${why}`, ...limits].join('\n'));
}

const found = /^violation: check-then-act in bonuses/;
const unawaited = new RegExp(`^pass.*${unawaitedTitle}: timer at late-app.mjs:`, 's');

describe.runIf(canRun(evidence))('work after a response', () => {
  test('is awaited for as long as the hook reports it, although the silence is shorter', async () => {
    const results = await resultsOf(['timer?code=1', 'guarded', 'timer'], '150ms');
    const [fixed, guarded, buggy] = results;
    expect(buggy).toMatch(found);
    expect(fixed).toMatch(/^pass/);
    expect(fixed).not.toContain(unawaitedTitle);
    expect(guarded).toMatch(unawaited);
    expect(results.join()).not.toContain(silenceTitle);
  });

  test('is awaited whatever it waits for', nightly, async () => {
    const buggy = ['call', 'child', 'callback'];
    const results = await resultsOf(['chained', 'tomorrow', 'contended', ...buggy], '150ms');
    const [chained, tomorrow, contended, ...violations] = results;
    expect(violations).toEqual(buggy.map(() => expect.stringMatching(found)));
    expect(contended).toMatch(/^violation: .* in bonuses/);
    expect(chained).toMatch(/^pass/);
    expect(chained).not.toContain('restarted');
    expect(tomorrow).toMatch(unawaited);
    expect(results.join()).not.toContain(silenceTitle);
  });

  test('is found by silence without a hook, and the result says so', nightly, async () => {
    vi.stubEnv('FAULTLINE_SOURCE_LINES', 'off');
    const [late, plain] = await resultsOf(['twoTimers', 'guarded'], '500ms');
    expect(late).toMatch(found);
    expect(plain).toMatch(new RegExp(`^pass.*${silenceTitle}: requests`, 's'));
  });
});
