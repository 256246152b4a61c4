import { expect, test } from 'vitest';
import { SimulatedCluster } from './cluster.ts';

const append = (value: number) => ({ op: 'append', key: 'list', value }) as const;

test('a node that lost its data is not a member until it is added as a new one', async () => {
  const cluster = await SimulatedCluster.start();
  const leader = await cluster.leader();
  const lost = await cluster.follower();
  for (let n = 0; n < 3; n++) expect(await cluster.update(lost, append(n))).toMatchObject({ ok: true });

  cluster.crash(lost);
  cluster.universe.wipe(lost);
  await cluster.boot(lost, 2);
  await cluster.universe.pass(1000);
  expect(cluster.nodes.get(lost)!.status()).toMatchObject({ member: `${lost}#2`, term: 0, applied: 0, leader: null });

  expect(await cluster.order(leader, { kind: 'remove', server: lost })).toMatchObject({ ok: true });
  expect(await cluster.order(leader, { kind: 'add', server: `${lost}#2` })).toMatchObject({ ok: true });
  const status = cluster.nodes.get(leader)!.status();
  expect(status.learners).toEqual([]);
  expect(status.voters).toEqual([...cluster.ids.filter((id) => id !== lost), `${lost}#2`]);

  // Its request numbers restart at 1, and so repeat those of the member it was before.
  for (let n = 3; n < 6; n++) expect(await cluster.update(lost, append(n))).toMatchObject({ ok: true });
  expect(await cluster.read(lost, 'list')).toMatchObject({ value: [0, 1, 2, 3, 4, 5] });
  expect(new Set(await cluster.settledDigests()).size).toBe(1);
  expect(cluster.failures).toEqual([]);
});

test('a removed node refuses its clients at once, and serves them when it is back', async () => {
  const cluster = await SimulatedCluster.start();
  const leader = await cluster.leader();
  const removed = await cluster.follower();
  expect(await cluster.order(leader, { kind: 'remove', server: removed })).toMatchObject({ ok: true });
  await cluster.universe.pass(1000);
  expect(await cluster.update(removed, append(1))).toMatchObject({ ok: false, code: 'no-leader', definite: true });
  expect(await cluster.read(removed, 'list')).toMatchObject({ ok: false, definite: true });
  expect(await cluster.order(leader, { kind: 'add', server: removed })).toMatchObject({ ok: true });
  expect(await cluster.update(removed, append(1))).toMatchObject({ ok: true });
});

test('a leader can be removed: the others continue without it', async () => {
  const cluster = await SimulatedCluster.start();
  const leader = await cluster.leader();
  expect(await cluster.order(leader, { kind: 'remove', server: leader })).toMatchObject({ ok: true });
  const next = await cluster.leader(leader);
  expect(await cluster.update(next, append(1))).toMatchObject({ ok: true });
  expect(cluster.nodes.get(next)!.status().voters).not.toContain(leader);
});

test('impossible admin commands fail definitely; one that may still complete is indefinite', async () => {
  const cluster = await SimulatedCluster.start();
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  const refused = (code: string) => ({ ok: false, code, definite: true });
  expect(await cluster.order(follower, { kind: 'remove', server: 'n1' })).toMatchObject({
    ...refused('not-leader'),
    leader,
  });
  expect(await cluster.order(leader, { kind: 'transfer', to: 'n9' })).toMatchObject(refused('no-voter'));
  expect(await cluster.order(leader, { kind: 'remove', server: 'n9' })).toMatchObject({ ok: true });
  cluster.universe.cut = (_, to) => to === follower;
  expect(await cluster.update(leader, append(1))).toMatchObject({ ok: true });
  expect(await cluster.order(leader, { kind: 'transfer', to: follower })).toMatchObject(refused('not-caught-up'));
  cluster.heal();

  // The new server does not exist, so it never catches up.
  expect(await cluster.order(leader, { kind: 'add', server: 'n9' })).toMatchObject({
    ok: false,
    code: 'not-caught-up',
    definite: false,
  });
  expect(cluster.nodes.get(leader)!.status().learners).toEqual(['n9']);
});
