import { expect, test } from 'vitest';
import type { Cluster } from '../../nemesis/cluster.ts';
import { parseNemesis } from '../../nemesis/parse-nemesis.ts';
import { stream } from '../../nemesis/random.ts';
import { shuffledChoices } from '../../nemesis/shuffled-choices.ts';

const nodes = ['db1', 'app1', 'app2'];
const groups = { db: ['db1'], app: ['app1', 'app2'], db1: ['db1'], app1: ['app1'], app2: ['app2'] };
const settings = { leaseMs: 1000, roles: ['db', 'app'], nodes, groups };
const linkOf = (name: string) => ({ from: name.split('>')[0]!, to: name.split('>')[1]! });
const cluster = {
  nodes,
  links: ['app1>db1', 'db1>app1', 'app2>db1', 'db1>app2'].map(linkOf),
  partitioning: {},
  linkQualities: {},
  connections: { routes: () => ['app1>db1', 'app2>db1', 'clients>app1', 'clients>app2'].map(linkOf) },
} as unknown as Cluster;

function faultOf(text: string) {
  const nemesis = parseNemesis(text, settings);
  if (nemesis.kind === 'unknown') throw new Error(nemesis.why);
  return nemesis.faults[0]!;
}

function targetOf(text: string, seed = 1) {
  const random = stream(seed, 'test');
  const context = { cluster, leader: undefined, inRole: [], running: nodes, random, solo: false };
  const target = faultOf(text).aim({ ...context, draw: shuffledChoices(random) }) as Record<string, string[][]>;
  return target && { ...target, links: (target.links ?? target.cut)!.map((link) => link.join('>')) };
}

test.each([
  ['partition:app2', { links: ['app2>db1', 'db1>app2'] }],
  ['partition:db-app1', { links: ['app1>db1', 'db1>app1'] }],
  ['link:delay:app1-db:1.5s', { links: ['app1>db1', 'db1>app1'], delayMs: 1500 }],
  ['link:delay:500ms=2s', { delayMs: 500 }],
  ['lost-reply:db:hang', { links: ['app1>db1', 'app2>db1'], outcome: 'hang' }],
  ['lost-reply:clients-app2', { links: ['clients>app2'] }],
  ['connection-reset:clients', { links: ['clients>app1', 'clients>app2'] }],
])('%s targets %j', (text, expected) => expect(targetOf(text)).toMatchObject(expected));

test('random partitions and link faults choose only links that exist', () => {
  const existing = cluster.links!.map(({ from, to }) => `${from}>${to}`);
  const chosen = ['partition', 'link'].flatMap((name) =>
    Array.from({ length: 100 }, (_, seed) => targetOf(name, seed)?.links ?? []).flat(),
  );
  expect(new Set(chosen)).toEqual(new Set(existing));
});

test.each(['partition:dbs', 'link:loss:500ms', 'link:delay:0ms', 'link:delay:11s', 'lost-reply:db:app', 'kill:app3'])(
  '%s is refused with the names that exist',
  (text) => expect(() => faultOf(text)).toThrow(/no variant .* app2/),
);

test('a fault between nodes that never talk is impossible', () => {
  expect(faultOf('partition:app1-app2').possible(cluster)).toMatch(/no link matches 'app1-app2'/);
});
