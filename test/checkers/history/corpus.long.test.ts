import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readHistory } from '../../../checkers/history/format.ts';
import { pair } from '../../../checkers/history/pairing.ts';
import { describeCorpus } from '../corpus.ts';

describeCorpus('recorded histories', (corpus) => {
  const withVerdicts = Object.keys(JSON.parse(readFileSync(join(corpus, 'verdicts.json'), 'utf8')) as object);

  test('are present', () => expect(withVerdicts.length).toBeGreaterThan(50));

  test.each(withVerdicts)('%s is read completely', (file) => {
    const text = readFileSync(join(corpus, file), 'utf8');
    const paired = readHistory(text);
    if (paired.kind === 'malformed') throw new Error(JSON.stringify(paired.problems));
    const { history } = paired;
    const uncommented = text.replace(/^\s*;.*$/gm, '');
    expect(history.length).toBe(uncommented.match(/:invoke\b/g)?.length);
    expect(history.eventCount).toBe(uncommented.match(/:(invoke|ok|fail|info)\b/g)?.length);
    const count = (outcome: number) => history.outcome.filter((code) => code === outcome).length;
    expect(count(0)).toBe(uncommented.match(/:ok\b/g)?.length);
    expect(count(1)).toBe(uncommented.match(/:fail\b/g)?.length ?? 0);
    const asked = [...new Set(history.f)].map((id) => history.names.get(id));
    expect(vocabulary(file)).toEqual(expect.arrayContaining(asked));
  });

  const sizes: Readonly<Record<string, number>> = {
    'kv-append/c01-bad.edn': 38,
    'kv-append/c10-ok.edn': 337,
    'cas-register/bad-cas-failure.edn': 291,
    'cas-register/bad-rethink-fail-minimal.edn': 4,
    'cas-register/good-cas-register-bug.edn': 6,
    'etcd-logs/etcd_000.log': 85,
    'good-multi-register.edn': 123,
  };
  test.each(Object.entries(sizes))('%s has %i operations', (file, operations) => {
    expect(readHistory(readFileSync(join(corpus, file)))).toMatchObject({ history: { length: operations } });
  });

  const directory = join(corpus, 'transactions');
  const transactions = readdirSync(directory).filter((file) => file.endsWith('.json'));
  test.each(transactions)('%s is paired', (file) => {
    const { history } = JSON.parse(readFileSync(join(directory, file), 'utf8'));
    expect(pair(history)).toMatchObject({ kind: 'history', warnings: [] });
  });
});

/** The operation names that may occur in each directory, after normalization. */
function vocabulary(file: string): readonly string[] {
  if (file.startsWith('kv-append')) return ['append', 'read', 'write'];
  return file.includes('multi-register') ? ['txn'] : ['read', 'write', 'cas'];
}
