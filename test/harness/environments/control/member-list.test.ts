import { describe, expect, test } from 'vitest';
import { MemberListManager } from '../../../../harness/environments/control/member-list.ts';
import type { HttpRequest } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { Members } from '../../../../system-under-test/contract/members.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

/** A cluster that executes every command, unless it has no leader or the test drops a command or its response. */
class FakeMemberList {
  readonly time = new VirtualTime();
  readonly log: string[] = [];
  readonly recipients: string[] = [];
  members: Record<string, Json> = { n1: 'a', n2: 'b', 'host-3:7': 'c' };
  leader: string | undefined = 'n1';
  deliveryOf: (order: string) => 'done' | 'lost' | 'answer lost' = () => 'done';
  joins: () => void = () => undefined;
  readonly registrar: MemberListManager;

  constructor(startsFirst = false, hasTransfer = true) {
    const ask =
      (path: string): Members['add'] =>
      async ({ http }, { peer, name }) => {
        await http({ method: 'POST', path, body: { peer, name } });
      };
    this.registrar = new MemberListManager({
      time: this.time,
      leaderStatus: async () => (this.leader === undefined ? undefined : { id: this.leader, role: 'leader' }),
      status: async (id) => ({ id }),
      transport: () => ({ send: async (node, request) => this.#answer(node, request), close: async () => undefined }),
      nodes: ['n1', 'n2', 'n3'],
      members: {
        startsFirst,
        list: async (_leader, _status, peers) =>
          Object.entries(peers).flatMap(([node, peer]) => {
            const name = this.members[node] ?? this.members[peer];
            return name === undefined ? [] : [{ node, name, votes: true }];
          }),
        remove: ask('remove'),
        add: ask('add'),
        ...(hasTransfer && { transfer: ask('transfer') }),
      },
      hosts: {
        peers: () => ({ n1: 'host-1:7', n2: 'host-2:7', n3: 'host-3:7' }),
        kill: async (node) => {
          this.log.push(`kill ${node}`);
          this.leader = 'n2';
        },
        wipe: async (node) => void this.log.push(`empty ${node}`),
        join: async (node, members) => {
          this.log.push(`${node} joins ${members.join()}`);
          this.joins();
        },
      },
    });
  }

  async #answer(node: string, { path, body }: HttpRequest) {
    this.recipients.push(node);
    const { peer, name } = body as { readonly peer: string; readonly name: string | null };
    const order = `${path} ${name ?? peer}`;
    const fate = this.deliveryOf(order);
    this.log.push(fate === 'done' ? order : `${order}: ${fate}`);
    if (fate !== 'lost' && path !== 'transfer') {
      const others = Object.entries(this.members).filter(([, known]) => known !== name);
      this.members = { ...Object.fromEntries(others), ...(path === 'add' ? { [peer]: 'new' } : {}) };
    }
    if (fate === 'done') return { kind: 'response', status: 200, body: {} } as const;
    return { kind: 'info', error: 'timeout', detail: 'no answer' } as const;
  }
}

describe('membership changes through a member list', () => {
  test('distinguish the process of a removed member from that of a new one', async () => {
    const fake = new FakeMemberList();
    const { registrar, time } = fake;
    const changes: unknown[] = [];
    const look = () => void changes.push(registrar.changeOf('n3'));
    fake.joins = look;
    for (let round = 0; round < 2; round++) {
      await time.run(registrar.membership.replace('n3')).then(look);
      await time.run(registrar.membership.add('n3')).then(look);
    }
    expect(changes).toEqual(['removal', 'join', undefined, 'removal', 'join', undefined]);
  });

  test('remove a node before deleting its data, and rejoin it with the current members', async () => {
    const { registrar, time, log } = new FakeMemberList();
    const { membership } = registrar;
    expect(await membership.voters()).toEqual(['n1', 'n2', 'n3']);
    await time.run(membership.replace('n3'));
    expect([registrar.isRemoved('n3'), await membership.voters()]).toEqual([true, ['n1', 'n2']]);
    await time.run(membership.replace('n3'));
    await time.run(membership.add('n3'));
    expect(registrar.isRemoved('n3')).toBe(false);
    await time.run(membership.add('n3'));
    expect(log).toEqual(['remove c', 'empty n3', 'add host-3:7', 'n3 joins n1,n2,n3']);
  });

  test('with startsFirst, add a node that must catch up before it votes', async () => {
    async function rejoin(startsFirst: boolean) {
      const fake = new FakeMemberList(startsFirst);
      const { membership } = fake.registrar;
      await fake.time.run(membership.replace('n3'));
      fake.deliveryOf = () => (fake.log.includes('n3 joins n1,n2,n3') ? 'done' : 'lost');
      await fake.time.run(membership.add('n3'));
      return membership.voters();
    }
    await expect(rejoin(false)).rejects.toThrow('add n3: did not complete');
    expect(await rejoin(true)).toEqual(['n1', 'n2', 'n3']);
  });

  test('use the list to resolve a command whose response was lost', async () => {
    const fake = new FakeMemberList();
    const fates = ['lost', 'answer lost'] as const;
    fake.deliveryOf = () => fates[fake.log.length] ?? 'done';
    await fake.time.run(fake.registrar.membership.replace('n2'));
    expect(fake.log).toEqual(['remove b: lost', 'remove b: answer lost', 'empty n2']);
  });

  test('do not trust a list without the node before its removal was requested', async () => {
    const fake = new FakeMemberList();
    fake.members = { n1: 'a', n2: 'b' };
    await expect(fake.time.run(fake.registrar.membership.replace('n3'))).rejects.toThrow('n1 does not list n3');
    expect(fake.log).toEqual([]);
  });

  test('complete a removal that may be in flight, and rejoin the node as a new member', async () => {
    const fake = new FakeMemberList();
    const { membership } = fake.registrar;
    fake.deliveryOf = () => 'lost';
    await expect(fake.time.run(membership.replace('n2'))).rejects.toThrow('remove n2: did not complete within 6 s');
    expect(fake.log).not.toContain('empty n2');
    fake.log.length = 0;
    fake.deliveryOf = () => 'done';
    await fake.time.run(membership.add('n2'));
    expect(fake.log).toEqual(['remove b', 'empty n2', 'add host-2:7', 'n2 joins n1,n2,n3']);
  });

  test.each([
    [true, 'transfer b'],
    [false, 'kill n1'],
  ])('depose a leader that does not remove itself (transfer: %s)', async (hasTransfer, step) => {
    const fake = new FakeMemberList(false, hasTransfer);
    const { membership } = fake.registrar;
    fake.deliveryOf = (order) => {
      if (order === 'transfer b') fake.leader = 'n2';
      return fake.leader === 'n1' ? 'lost' : 'done';
    };
    await expect(fake.time.run(membership.replace('n1'))).rejects.toThrow("raise the timeout in 'members'");
    fake.log.length = 0;
    await fake.time.run(membership.add('n1'));
    expect(fake.log).toEqual([step, 'remove a', 'empty n1', 'add host-1:7', 'n1 joins n1,n2,n3']);
  });

  test('do not remove a second node before the first is back', async () => {
    const fake = new FakeMemberList();
    const { membership } = fake.registrar;
    await fake.time.run(membership.replace('n2'));
    fake.deliveryOf = () => 'lost';
    await expect(fake.time.run(membership.add('n2'))).rejects.toThrow('add n2');
    await expect(fake.time.run(membership.replace('n3'))).rejects.toThrow('add n2');
    expect(fake.registrar.isRemoved('n3')).toBe(false);
    fake.log.length = 0;
    fake.deliveryOf = () => 'done';
    await fake.time.run(membership.replace('n3'));
    expect(fake.log).toEqual(['empty n2', 'add host-2:7', 'n2 joins n1,n2,n3', 'remove c', 'empty n3']);
  });

  test('never join a node from a list that predates its removal', async () => {
    const fake = new FakeMemberList();
    const { membership } = fake.registrar;
    const { members } = fake;
    await fake.time.run(membership.replace('n2'));
    fake.members = members;
    await expect(fake.time.run(membership.add('n2'))).rejects.toThrow('n1 has not seen the removal of n2');
    expect(fake.log).toEqual(['remove b', 'empty n2']);
  });

  test('retry a failed join, finally as a new member', async () => {
    const fake = new FakeMemberList();
    const { membership } = fake.registrar;
    await fake.time.run(membership.replace('n2'));
    let failures = 2;
    fake.joins = () => {
      if (failures-- > 0) throw new Error('no peer answers');
    };
    await fake.time.run(membership.add('n2'));
    expect(fake.log.filter((line) => line.includes('joins'))).toHaveLength(3);

    fake.log.length = 0;
    await fake.time.run(membership.replace('n2'));
    failures = Number.POSITIVE_INFINITY;
    await expect(fake.time.run(membership.add('n2'))).rejects.toThrow('no peer answers');
    failures = 0;
    await fake.time.run(membership.add('n2'));
    expect(fake.log.filter((line) => !line.includes('joins'))).toEqual([
      ...['remove new', 'empty n2', 'add host-2:7'],
      ...['remove new', 'empty n2', 'add host-2:7'],
    ]);
    fake.leader = undefined;
    expect(await membership.voters()).toBeUndefined();
  });
});

describe('a command to a specific node', () => {
  test('sends one transfer to that node, even if it is not the leader and the transfer fails', async () => {
    const fake = new FakeMemberList();
    fake.deliveryOf = () => 'lost';
    await fake.time.run(fake.registrar.membership.order!('n2', 'hand-over', 'n3'));
    expect([fake.recipients, fake.log]).toEqual([['n2'], ['transfer c: lost']]);
  });

  test('is refused for a removal, and for a node that is not a voter', async () => {
    const fake = new FakeMemberList();
    const { membership } = fake.registrar;
    await expect(fake.time.run(membership.order!('n1', 'remove', 'n3'))).rejects.toThrow('only a transfer');
    fake.members = { n1: 'a', n2: 'b' };
    await expect(fake.time.run(membership.order!('n1', 'hand-over', 'n3'))).rejects.toThrow('n1 does not list n3');
    expect(fake.log).toEqual([]);
  });
});
